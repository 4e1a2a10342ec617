package io.github.indexercoordinator.config.crontab;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Says how the environment of imported jobs differs from the one that the local cron gives to their lines. */
record EnvironmentAdvice(List<Crontab.Entry> jobs, CronHost host) {

    /** Names no value from {@code /etc/environment} but the path, because the others may be secrets. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (jobs.stream().anyMatch(job -> !job.variables().containsKey("PATH"))) {
            lines.add("Assumed: cron's PATH is " + host.environment().path() + " where the crontab sets none."
                    + " Jobs also search the other standard directories: "
                    + host.environment().pathOfJobs());
        }
        if (!jobs.isEmpty()) {
            aboutSystemVariables().ifPresent(lines::add);
        }
        jobs.stream()
                .map(job -> host.environment().umask().of(host.userOf(job)))
                .distinct()
                .filter(umask -> umask != PamUmask.OF_SERVICES)
                .forEach(umask -> lines.add(aboutUmask(umask)));
        return lines;
    }

    private Optional<String> aboutSystemVariables() {
        Optional<List<String>> names = host.environment().systemVariables();
        if (names.isEmpty()) {
            return Optional.of("Assumed: the jobs need nothing from /etc/environment, which cron reads but this user"
                    + " cannot. Copy its variables to env.");
        }
        List<String> lost = names.get().stream()
                .filter(name ->
                        jobs.stream().anyMatch(job -> !host.variablesOf(job).containsKey(name)))
                .toList();
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("Assumed: the jobs do not need " + String.join(", ", lost) + ", which cron reads from"
                + " /etc/environment. If they do, add envFile: /etc/environment to defaults.");
    }

    private static String aboutUmask(int umask) {
        return String.format(
                "Assumed: the node's umask suits the jobs. It is %04o under the packaged unit, but pam_umask probably"
                        + " gives cron's commands %2$04o. To keep that, start each command with: umask %2$04o;",
                PamUmask.OF_SERVICES, umask);
    }
}
