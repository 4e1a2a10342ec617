package io.github.indexercoordinator.chaos;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One run as its command recorded it. Times are microseconds of the host's wall clock.
 *
 * @param process the node and its process id, {@code web1:812}
 * @param last the time of its last line
 * @param longestGap the longest time between two of its lines
 * @param state the first word of its last line
 */
record RecordedRun(
        Job job,
        String id,
        long fence,
        String triggerId,
        int attempt,
        String process,
        long start,
        long last,
        long longestGap,
        String state) {
    /**
     * Reads a job's runs, in order of their starts, from lines {@code STATE RUN FENCE TIME TRIGGER ATTEMPT NODE:PID}.
     */
    static List<RecordedRun> read(Job job, List<String> lines) {
        Map<String, RecordedRun> runs = new LinkedHashMap<>();
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            long time = Long.parseLong(words[3].replace(".", "").replace(",", ""));
            RecordedRun run = new RecordedRun(
                    job,
                    words[1],
                    Long.parseLong(words[2]),
                    words[4],
                    Integer.parseInt(words[5]),
                    words[6],
                    time,
                    time,
                    0,
                    words[0]);
            runs.merge(run.id, run, RecordedRun::continued);
        }
        return new ArrayList<>(runs.values());
    }

    private RecordedRun continued(RecordedRun later) {
        long gap = Math.max(longestGap, later.last - last);
        return new RecordedRun(job, id, fence, triggerId, attempt, process, start, later.last, gap, later.state);
    }

    String node() {
        return process.substring(0, process.indexOf(':'));
    }

    boolean succeeded() {
        return state.equals("end");
    }

    boolean completed() {
        return succeeded() || state.equals("fail");
    }

    boolean activeAt(long time) {
        return start <= time && time < last;
    }
}
