package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.net.ProxyOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProxiesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                   | hooks.example.com | true
        ''                   | localhost         | false
        ''                   | 127.0.0.2         | false
        ''                   | [::1]             | false
        *                    | hooks.example.com | false
        a.org, .Example.com  | hooks.example.com | false
        example.com          | hooks.example.com | false
        example.com          | badexample.com    | true
        example.com:443      | example.com       | false
        example.com:8443     | example.com       | true
        10.0.0.0/8           | 10.1.2.3          | false
        10.0.0.0/8,fd00::/99x | 192.0.2.1        | true
        2.1                  | 192.0.2.1         | true
        fd00::/8             | [fd00::1]         | false
        """)
    void noProxyAndLoopbackHostsBypassTheProxy(String noProxy, String host, boolean proxied) {
        Proxies proxies = new Proxies(Map.of("HTTPS_PROXY", "proxy.example.com:3128", "no_proxy", noProxy));

        assertThat(proxies.select(true, host, 443).isPresent()).isEqualTo(proxied);
        assertThat(proxies.select(false, host, 80)).isEmpty();
    }

    @Test
    void lowerCaseProxyVariableWinsAndMayHaveALogin() {
        Proxies proxies = new Proxies(Map.of("http_proxy", "http://u:p%40@one:3128/", "HTTP_PROXY", "http://two"));

        assertThat(proxies.select(false, "example.com", 80).orElseThrow())
                .extracting(
                        ProxyOptions::getHost,
                        ProxyOptions::getPort,
                        ProxyOptions::getUsername,
                        ProxyOptions::getPassword)
                .containsExactly("one", 3128, "u", "p@");
    }

    @Test
    void invalidProxyVariableIsNamedWithoutItsValue() {
        assertThatThrownBy(() ->
                        new Proxies(Map.of("https_proxy", "ftp://u:s3cret@proxy")).select(true, "example.com", 443))
                .hasMessageStartingWith("https_proxy must be like")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void anEmptyVariableDoesNotHideItsUpperCaseForm() {
        Proxies proxies = new Proxies(
                Map.of("https_proxy", "", "HTTPS_PROXY", "proxy:3128", "no_proxy", "", "NO_PROXY", "a.test"));

        assertThat(proxies.select(true, "b.test", 443)).isPresent();
        assertThat(proxies.select(true, "a.test", 443)).isEmpty();
    }
}
