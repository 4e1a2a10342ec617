package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that an application's own database URL, such as a JDBC URL, is rejected with a form that works. */
final class JdbcUrlTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        jdbc:mysql://db/shop                                    | is a JDBC URL     | mysql://USER@db/shop
        jdbc:mariadb://db:3307/shop?user=app&password=hunter2   | is a JDBC URL     | mysql://app@db:3307/shop
        r2dbc:mysql://app:hunter2@db/shop                       | is an R2DBC URL   | mysql://app@db/shop
        mysql://app:hunter2@db/shop?useSSL=false&serverTimezone=UTC | has options   | mysql://app@db/shop
        jdbc:mysql://db/shop?sslMode=VERIFY_IDENTITY            | options           | mysqls://USER@db/shop
        jdbc:mysql://db/shop?useSSL=true                        | options           | mysqls://USER@db/shop
        mysqls://app@db/shop?serverTimezone=UTC                 | has options       | mysqls://app@db/shop
        jdbc:mysql://db/shop?password=x@hunter2/hunter2         | is a JDBC URL     | mysql://USER@HOST:3306/DATABASE
        jdbc:mysql://app:x@hunter2/hunter2?x@db/shop            | is a JDBC URL     | mysql://USER@HOST:3306/DATABASE
        jdbc:mysql://db/shop?password=x?user=hunter2            | is a JDBC URL     | mysql://USER@db/shop
        jdbc:mysql+srv://db/shop                                | is a JDBC URL     | mysql://USER@HOST:3306/DATABASE
        jdbc:mariadb://db/shop?useSsl                           | is a JDBC URL     | mysqls://USER@db/shop
        jdbc:mariadb://db/shop?sslMode=true                     | options           | mysqls://USER@db/shop
        mysql://app@db/shop?tls=true                            | options           | mysqls://app@db/shop
        mysql://app@db/shop?ssl-ca=/ca.pem                      | options           | mysqls://app@db/shop
        jdbc:mysql:loadbalance://a,b/shop                       | is a JDBC URL     | mysql://USER@HOST:3306/DATABASE
        jdbc:postgresql://db/shop?password=hunter2              | PostgreSQL is not | mysql://USER@HOST:3306/DATABASE
        jdbc:sqlserver://db;password=hunter2                    | database is not   | mysql://USER@HOST:3306/DATABASE
        """)
    void unsupportedDatabaseUrlErrorSuggestsAFormThatLoads(String url, String fault, String form) {
        LoadedConfiguration loader = new LoadedConfiguration(folder);

        assertThat(loader.faultsOf("mysql: { uri: '%s' }".formatted(url)))
                .singleElement()
                .asString()
                .contains(fault, form, "mysql.password")
                .doesNotContain("hunter2");
        assertThat(loader.of("mysql: { uri: '%s', password: hunter2 }".formatted(form))
                        .mysql())
                .isPresent();
    }

    @Test
    void errorForAMysqlUserKeyPointsToTheUri() {
        assertThat(new LoadedConfiguration(folder).faultsOf("mysql: { uri: 'mysql://db/shop', user: app }"))
                .anyMatch(fault -> fault.contains("mysql.user: unknown key; put the user in mysql.uri"));
    }
}
