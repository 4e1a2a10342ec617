package io.github.indexercoordinator.config.crontab;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the umask of cron's commands. Without the PAM module {@code pam_umask}, they have the same umask as a node that
 * runs as the packaged systemd service.
 *
 * @param rule the words of the line that loads that module; empty if cron does not use it
 */
record PamUmask(List<String> rule, SystemFiles files) {
    /** The umask that systemd gives to a service, and so to a packaged node. */
    static final int OF_SERVICES = 0b000_010_010;

    private static final int GROUP_BITS = 0b000_111_000;

    /** Reads the settings of a service, which is the name of a file in {@code /etc/pam.d}. */
    static PamUmask of(String service, SystemFiles files) {
        return new PamUmask(findRule(service, files, new HashSet<>()).orElse(List.of()), files);
    }

    /**
     * The user's umask. If it depends on the option {@code usergroups}, whose default no file shows, returns two
     * candidates: with that option, and without it. The option gives a user's own group the same access as the user.
     */
    List<Integer> of(String user) {
        if (rule.isEmpty()) {
            return List.of(OF_SERVICES);
        }
        Optional<Integer> personal =
                firstUmask(entries("etc/passwd", user).flatMap(line -> Stream.of(line.split("[:,]", -1))));
        if (personal.isPresent()) {
            return List.of(personal.get());
        }
        int configured = firstUmask(Stream.concat(rule.stream(), files.settings("etc/login.defs").stream()))
                .orElse(OF_SERVICES);
        boolean hasOwnGroup =
                !user.equals("root") && entries("etc/group", user).findAny().isPresent();
        if (!hasOwnGroup || rule.contains("nousergroups")) {
            return List.of(configured);
        }
        int forOwnGroup = (configured & ~GROUP_BITS) | ((configured >> 3) & GROUP_BITS);
        if (rule.contains("usergroups") || forOwnGroup == configured) {
            return List.of(forOwnGroup);
        }
        return List.of(forOwnGroup, configured);
    }

    private Stream<String> entries(String file, String name) {
        return files.settings(file).stream().filter(line -> line.startsWith(name + ":"));
    }

    private static Optional<Integer> firstUmask(Stream<String> settings) {
        return settings.filter(setting -> setting.matches("(?i)umask(=|\\h+)0*[0-7]{1,3}"))
                .map(setting -> Integer.parseInt(setting.replaceAll("\\D", ""), 8))
                .findFirst();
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
