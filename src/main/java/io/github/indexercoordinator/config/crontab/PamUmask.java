package io.github.indexercoordinator.config.crontab;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Estimates the umask of cron's commands. Without {@code pam_umask}, they have the same as a node. The estimate assumes
 * that the module's option {@code usergroups} is on by default, as in Debian 13 and Ubuntu; no file shows that default.
 *
 * @param configured the umask before that option applies
 * @param usersWithOwnGroup those whose group gets the same access as they have
 */
record PamUmask(int configured, Set<String> usersWithOwnGroup) {
    /** What systemd gives to a service, and so to a packaged node. */
    static final int OF_SERVICES = 0b000_010_010;

    static final PamUmask UNUSED = new PamUmask(OF_SERVICES, Set.of());

    private static final int GROUP_BITS = 0b000_111_000;

    /** Reads the settings of a service, which is the name of a file in {@code /etc/pam.d}. */
    static PamUmask of(String service, SystemFiles files) {
        Optional<List<String>> rule = findRule(service, files, new HashSet<>());
        if (rule.isEmpty()) {
            return UNUSED;
        }
        int configured = Stream.concat(rule.get().stream(), files.settings("etc/login.defs").stream())
                .filter(setting -> setting.matches("(?i)umask(=|\\h+)0*[0-7]{1,3}"))
                .map(setting -> Integer.parseInt(setting.replaceAll("\\D", ""), 8))
                .findFirst()
                .orElse(OF_SERVICES);
        if (rule.get().contains("nousergroups")) {
            return new PamUmask(configured, Set.of());
        }
        return new PamUmask(
                configured,
                files.settings("etc/group").stream()
                        .map(line -> line.split(":", 2)[0])
                        .filter(name -> !name.equals("root"))
                        .collect(Collectors.toSet()));
    }

    int of(String user) {
        if (usersWithOwnGroup.contains(user)) {
            return (configured & ~GROUP_BITS) | ((configured >> 3) & GROUP_BITS);
        }
        return configured;
    }

    /** The words of the line that loads the module, in this file or in one that it includes. */
    private static Optional<List<String>> findRule(String file, SystemFiles files, Set<String> visited) {
        if (!visited.add(file)) {
            return Optional.empty();
        }
        for (String line : files.settings("etc/pam.d/" + file)) {
            List<String> words = List.of(line.split("\\h+", -1));
            if (line.matches("-?session\\h.*\\bpam_umask\\.so\\b.*")) {
                return Optional.of(words);
            }
            if (line.matches("(@include|session\\h+(include|substack))\\h+[\\w.-]+")) {
                Optional<List<String>> included = findRule(words.get(words.size() - 1), files, visited);
                if (included.isPresent()) {
                    return included;
                }
            }
        }
        return Optional.empty();
    }
}
