package io.github.indexercoordinator.config;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains why a JDBC or similar driver URL is not a valid {@code mysql.uri}. Such a URL is rejected instead of
 * converted, because ignoring its options could turn off TLS.
 */
final class JdbcUrl {

    static final String GENERAL_FORM = "USER@HOST:3306/DATABASE";

    /**
     * Matches a URL whose user, host and database are safe to print. With a further @, part of the password could be
     * mistaken for the host or the database.
     */
    private static final Pattern QUOTABLE = Pattern.compile("[A-Za-z2:]+://(?:(?<user>[\\w.-]+)(?::[^@/?]*)?@)?"
            + "(?<database>[\\w.-]+(?::\\d+)?/[\\w.$-]+)(?:\\?[^@]*)?");

    private static final Pattern USER_OPTION = Pattern.compile("(?:^[^?]*\\?|&)user=([\\w.-]+)(?:&|$)");
    private static final Pattern WANTS_TLS = Pattern.compile("^mysqls:|^r2dbcs:|[?&](ssl[-_]?ca=|usessl(&|$)"
            + "|((use|require)?ssl|tls|ssl[-_]?mode)=(true|yes|1|require|verify|trust|skip-verify))");

    private JdbcUrl() {}

    /**
     * Returns the explanation, or empty if the rejected text does not look like a driver URL. The message never
     * contains the password.
     */
    static Optional<String> explain(String refused) {
        String url = refused.strip();
        String lower = url.toLowerCase(Locale.ROOT);
        boolean hasOptions = lower.matches("(?s).*\\?(?!socket=)[\\w.-]+=.*");
        String fault;
        if (lower.matches("(?s)(jdbc|r2dbcs?):([\\w-]+:)*(mysql(\\+srv)?|mariadb):.*")) {
            fault = (lower.startsWith("jdbc") ? "is a JDBC URL" : "is an R2DBC URL")
                    + ", but the node has its own client";
        } else if (lower.matches("(?s)(jdbc|r2dbcs?|postgres(ql)?):.*")) {
            String name = lower.matches("(?s)(\\w+:)?postgres.*") ? "PostgreSQL" : "this driver URL's database";
            return Optional.of(name + " is not supported; keep the locks in Redis, or in MySQL or MariaDB with mysql://"
                    + GENERAL_FORM + " and mysql.password");
        } else if (hasOptions && lower.matches("(?s)mysqls?://.*")) {
            fault = "has options, as a JDBC URL does";
        } else {
            return Optional.empty();
        }
        String scheme = WANTS_TLS.matcher(lower).find() ? "mysqls" : "mysql";
        return Optional.of(
                "%s; write %s://%s and put the password in mysql.password".formatted(fault, scheme, address(url))
                        + (hasOptions
                                ? ". The options after ? are not supported; TLS is set with mysqls:// and mysql.tls"
                                : ""));
    }

    private static String address(String url) {
        Matcher parts = QUOTABLE.matcher(url);
        if (!parts.matches()) {
            return GENERAL_FORM;
        }
        Matcher option = USER_OPTION.matcher(url);
        String user = Objects.requireNonNullElse(parts.group("user"), option.find() ? option.group(1) : "USER");
        return user + "@" + parts.group("database");
    }
}
