package io.github.indexercoordinator.node;

import io.github.indexercoordinator.config.host.HostName;
import io.vertx.core.dns.AddressResolverOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rules by which the C library completes a host name, as described in resolv.conf(5). By default, Vert.x ignores
 * {@code ndots}, and would prefer the public host {@code redis.shop} to a Kubernetes Service of that name.
 *
 * @param domains the search list, in which the root domain is an empty string
 * @param ndots a name with fewer dots is tried in the search list first
 */
record DnsSearch(List<String> domains, int ndots) {
    private static final Pattern NDOTS = Pattern.compile("ndots:([0-9]{1,9})");
    private static final int MAX_NDOTS = 15;

    /**
     * A name with at least this many dots is first tried as written, because Netty gives up when the query for a search
     * domain times out. Shorter names, such as {@code redis-0.redis.shop.svc}, need the search list first, because they
     * could also be public hosts.
     */
    private static final int QUALIFIED_DOTS = 4;

    /** Blocks on the file system. */
    static DnsSearch ofThisHost() {
        return parse(readResolvConf(), System.getenv(), HostName.current());
    }

    private static String readResolvConf() {
        try {
            return Files.readString(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return ""; // The C library also continues with its defaults.
        }
    }

    static DnsSearch parse(String resolvConf, Map<String, String> environment, String hostName) {
        List<String> domains = List.of();
        if (hostName.contains(".")) {
            domains = List.of(hostName.substring(hostName.indexOf('.') + 1));
        }
        List<String> options = new ArrayList<>();
        for (String line : resolvConf.lines().toList()) {
            List<String> words = words(line.replaceFirst("[#;].*", ""));
            if (words.size() > 1) {
                List<String> values = words.subList(1, words.size());
                switch (words.get(0)) {
                    case "search" -> domains = values;
                    case "domain" -> domains = values.subList(0, 1);
                    case "options" -> options.addAll(values);
                    default -> {
                        // Vert.x reads the name servers itself.
                    }
                }
            }
        }
        String localDomain = environment.get("LOCALDOMAIN");
        if (localDomain != null) {
            domains = words(localDomain);
        }
        options.addAll(words(environment.getOrDefault("RES_OPTIONS", "")));
        return new DnsSearch(
                domains.stream().map(domain -> domain.replaceFirst("^\\.", "")).toList(), ndotsIn(options));
    }

    private static int ndotsIn(List<String> options) {
        int ndots = 1;
        for (String option : options) {
            Matcher number = NDOTS.matcher(option);
            if (number.lookingAt()) {
                ndots = Math.min(MAX_NDOTS, Integer.parseInt(number.group(1)));
            }
        }
        return ndots;
    }

    private static List<String> words(String text) {
        return Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }

    AddressResolverOptions resolverOptions() {
        List<String> searched = new ArrayList<>(domains);
        if (ndots == 0) {
            // With Docker's ndots:0, Netty would skip the search list. The C library tries it after the name itself.
            searched.add(0, "");
        }
        return new AddressResolverOptions()
                .setSearchDomains(searched)
                .setNdots(Math.max(1, Math.min(ndots, QUALIFIED_DOTS)));
    }
}
