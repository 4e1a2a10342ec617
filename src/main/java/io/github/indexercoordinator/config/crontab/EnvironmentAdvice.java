package io.github.indexercoordinator.config.crontab;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Explains how the environment of imported jobs differs from the one that the local cron gives to their crontab lines.
 */
record EnvironmentAdvice(List<Crontab.Entry> jobs, CronHost host) {

    /**
     * The lines of advice. They show no value from {@code /etc/environment} except PATH, because the others may be
     * secrets.
     */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (jobs.stream().anyMatch(job -> !job.variables().containsKey("PATH"))) {
            lines.add(aboutPath());
        }
        if (!jobs.isEmpty()) {
            aboutSystemVariables().ifPresent(lines::add);
        }
        jobs.stream()
                .map(host::userOf)
                .distinct()
                .map(host.environment().umask()::of)
                .distinct()
                .filter(candidates -> !candidates.equals(List.of(PamUmask.OF_SERVICES)))
                .forEach(candidates -> lines.add(aboutUmask(candidates)));
        return lines;
    }

    private String aboutPath() {
        CronEnvironment cron = host.environment();
        String assumed = "Assumed: cron's PATH is " + cron.path() + " where the crontab sets none.";
        if (cron.pathOfJobs().equals(cron.path())) {
            return assumed;
        }
        return assumed + " Jobs also search the other standard directories: " + cron.pathOfJobs();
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
        String remedy = "copy them to env, or to an envFile of your own";
        if (host.environment().worksAsEnvFile()) {
            remedy = "add envFile: /etc/environment to defaults";
        }
        return Optional.of("Assumed: the jobs do not need " + String.join(", ", lost) + ", which cron reads from"
                + " /etc/environment. If they do, " + remedy + ".");
    }

    private static String aboutUmask(List<Integer> candidates) {
        String underCron = "%04o".formatted(candidates.get(0));
        if (candidates.size() > 1) {
            underCron += " on Debian 13 and Ubuntu, and %04o elsewhere".formatted(candidates.get(1));
        }
        return ("Assumed: the node's umask, %04o under the packaged unit, suits the jobs."
                        + " Through pam_umask, cron's is %s."
                        + " To keep that, start each command with umask (see docs/reference/job-environment.md).")
                .formatted(PamUmask.OF_SERVICES, underCron);
    }
}
