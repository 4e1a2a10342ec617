package io.github.indexercoordinator.monitor.history.disk;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.indexer.OutputChunk;
import io.github.indexercoordinator.indexer.OutputPart;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.MissingOutput;
import io.github.indexercoordinator.monitor.history.RunHistory;
import io.github.indexercoordinator.monitor.history.SampleRun;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes runs with the recorder, and reads them back from the files. */
@ExtendWith(VertxExtension.class)
final class DiskHistoryTest {
    private static final Duration KEEP = Duration.ofDays(14);

    private final Vertx vertx;
    private final List<RunRecorder> recorders = new ArrayList<>();
    private volatile Instant now = Instant.now();
    private volatile FreeSpace freeSpace = (directory, bytes) -> {};
    private int runs;

    @TempDir
    Path state;

    DiskHistoryTest(Vertx vertx) {
        this.vertx = vertx;
    }

    private final class Node {
        final RunRecorder recorder;
        final DiskHistory history;

        Node(long maxRunSize, long maxSize) {
            OutputSettings settings = new OutputSettings(KEEP, maxRunSize, maxSize, /* log= */ false);
            recorder = new RunRecorder(
                    root(), settings, SampleRun.JSON, () -> now, (at, bytes) -> freeSpace.require(at, bytes));
            recorders.add(recorder);
            history = new DiskHistory(vertx, root(), "web1", settings, () -> now, Optional.of(recorder));
        }

        Node() {
            this(20_000_000, 1_000_000_000);
        }

        SampleRun begin(String job, String outcome, String source, int lines) {
            now = now.plusSeconds(2);
            SampleRun run = new SampleRun(job, ++runs, now, outcome, source);
            recorder.publish(run.won(), false);
            IntStream.rangeClosed(1, lines).forEach(line -> recorder.append(run.id(), "line " + line));
            return run;
        }

        @CanIgnoreReturnValue
        SampleRun end(SampleRun run) {
            recorder.publish(run.released(), false);
            recorder.flush().join();
            return run;
        }

        @CanIgnoreReturnValue
        SampleRun run(String job, int lines) {
            return end(begin(job, "succeeded", "http", lines));
        }

        /** Reads all chunks of a run's output. The notice that the output is partial comes from the last chunk. */
        OutputChunk full(SampleRun run) {
            StringBuilder text = new StringBuilder();
            OutputChunk chunk = new OutputChunk("", "", Optional.of(0L), Optional.empty());
            while (chunk.next().isPresent()) {
                chunk = answer(history.chunk(run.reference(), chunk.next().get()));
                assertThat(chunk.text().length()).isLessThan(Limits.OUTPUT_CHUNK_BYTES + 100);
                text.append(chunk.text());
            }
            return new OutputChunk(chunk.node(), text.toString(), Optional.empty(), chunk.partial());
        }

        void assertWhole(SampleRun run, int lines) {
            OutputChunk output = full(run);
            assertThat(output.partial()).isEmpty();
            assertThat(output.text().equals(lines(lines)))
                    .as("all %d lines, in order", lines)
                    .isTrue();
        }

        void assertMissing(SampleRun run, String reason) {
            assertThatThrownBy(() -> full(run))
                    .isInstanceOf(MissingOutput.class)
                    .hasMessageContaining(reason);
        }

        List<RunHistory.RecordedRun> runsOf(Optional<String> job) {
            History.Query query = new History.Query(job, Instant.EPOCH, 1000, /* skips= */ false);
            return RunHistory.of(answer(history.read(query)).published());
        }

        void sweep() {
            recorder.start();
            recorder.flush().join();
        }
    }

    @AfterEach
    void stop() {
        recorders.forEach(recorder -> recorder.close().toCompletableFuture().join());
    }

    @Test
    void storedRunKeepsAnOutcomeOfANewerVersion() {
        Node node = new Node();
        node.end(node.begin("price", "Out_of-memory", "http", 1));

        assertThat(node.runsOf(Optional.of("price")))
                .map(run -> run.end().orElseThrow().outcome().label())
                .containsExactly("Out_of-memory");
    }

    private Path root() {
        return state.resolve("runs/web1");
    }

    private static String lines(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(line -> "line " + line + "\n")
                .collect(Collectors.joining());
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(state)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private long bytesOnDisk() throws IOException {
        return files().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    @Test
    void recordsAndOutputSurviveARestart() {
        Node before = new Node();
        SampleRun empty = before.run("price", 0);
        SampleRun small = before.run("price", 3);
        SampleRun large = before.run("price", 60_000);
        before.run("price", 1);

        Node after = new Node();

        after.assertWhole(empty, 0);
        after.assertWhole(small, 3);
        after.assertWhole(large, 60_000);
        assertThat(after.runsOf(Optional.of("price")))
                .hasSize(4)
                .allMatch(run -> run.end().isPresent());
        OutputPart tail = answer(after.history.tail(large.reference(), 0));
        assertThat(tail.next()).isEqualTo(60_000);
        assertThat(tail.text()).startsWith("line " + (tail.from() + 1) + "\n").endsWith("line 60000\n");
    }

    @Test
    void aKilledRunHasNoEndAndKeepsItsOutput() throws IOException {
        Node killed = new Node();
        SampleRun run = killed.begin("price", "succeeded", "http", 3);
        assertThat(killed.full(run).partial().orElseThrow()).contains(OutputChunk.STILL_RUNNING);
        Path segment = files().stream()
                .filter(file -> file.toString().endsWith(".runs"))
                .findAny()
                .orElseThrow();
        Files.writeString(segment, "17 torn", StandardOpenOption.APPEND);

        Node restarted = new Node();
        restarted.run("price", 1);

        assertThat(restarted.runsOf(Optional.empty()))
                .extracting(each -> each.end().isPresent())
                .containsExactly(true, false);
        assertThat(restarted.full(run).text()).isEqualTo(lines(3));
        assertThat(restarted.full(run).partial().orElseThrow()).contains("no end was recorded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", ".", "a/../../b", "price.frequent"})
    void runFilesArePrivateAndStayInTheRunsDirectoryForAnyJobName(String job) throws IOException {
        Node node = new Node();
        node.assertWhole(node.run(job, 5_000), 5_000);

        assertThat(files()).isNotEmpty().allSatisfy(file -> {
            Path directory = requireNonNull(file.getParent());
            assertThat(directory).hasParentRaw(root());
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                    .isEqualTo("rwx------");
        });
        assertThat(node.runsOf(Optional.empty())).hasSize(1);
    }

    @Test
    void oversizedOutputKeepsBothEndsAndReportsTheOmittedBytes() {
        Node node = new Node(100_000, 1_000_000_000);

        OutputChunk output = node.full(node.run("price", 100_000));

        assertThat(output.text()).startsWith(lines(4_000)).endsWith("line 99999\nline 100000\n");
        assertThat(output.text().length()).isBetween(80_000, 100_100);
        List<String> markers =
                output.text().lines().filter(line -> !line.matches("line \\d+")).toList();
        int kept = output.text().length() - markers.get(0).length() - 1;
        assertThat(markers)
                .containsExactly(String.format(
                        Locale.ROOT,
                        "[%,d bytes of output omitted]",
                        lines(100_000).length() - kept));
        assertThat(output.partial().orElseThrow()).contains("web1", "output.maxRunSize (100KB)");
    }

    @Test
    void outputOfExactlyTheSizeLimitIsStoredInFull() {
        Node node = new Node(lines(9_000).length(), 1_000_000_000);
        node.assertWhole(node.run("price", 9_000), 9_000);
    }

    @Test
    void newestRunAndNewestFailureOutlastTheRetentionPeriod() {
        Node before = new Node();
        SampleRun oldFailure = before.end(before.begin("price", "failed", "http", 5_000));
        SampleRun failure = before.end(before.begin("price", "failed", "http", 5_000));
        SampleRun success = before.run("price", 2);
        SampleRun newest = before.run("price", 3);
        now = now.plus(KEEP).plus(Duration.ofHours(1));

        Node after = new Node();
        after.sweep();

        after.assertWhole(failure, 5_000);
        after.assertWhole(newest, 3);
        after.assertMissing(oldFailure, "expired");
        after.assertMissing(success, "expired");
        assertThat(after.runsOf(Optional.of("price"))).hasSize(2);
    }

    @Test
    @Tag("gate")
    void frequentAndVerboseJobsDoNotEvictANightlyJob() throws IOException {
        Node node = new Node(20_000_000, 1_000_000);
        List<SampleRun> nightly = List.of(node.run("nightly", 5_000), node.run("nightly", 5_000));
        SampleRun verbose = node.run("verbose", 100_000);
        SampleRun frequent = node.run("frequent", 1_000);
        for (int run = 0; run < 120; run++) {
            node.run("frequent", 1_000);
            if (run % 30 == 0) {
                node.end(node.begin("verbose", run == 30 ? "failed" : "succeeded", "http", 100_000));
            }
        }

        nightly.forEach(run -> node.assertWhole(run, 5_000));
        node.assertMissing(verbose, "pushed it out");
        node.assertMissing(frequent, "pushed it out");
        node.assertMissing(frequent, "or the state directory was replaced");
        assertThat(bytesOnDisk()).isLessThanOrEqualTo(1_000_000);
    }

    @Test
    void shortRunsShareFiles() throws IOException {
        Node node = new Node();
        IntStream.range(0, 100).forEach(run -> node.run("price", 3));

        assertThat(files()).hasSize(2);
    }

    @Test
    void fileLimitEvictsFromTheJobWithTheMostFiles() {
        Retention retention = new Retention(KEEP, Long.MAX_VALUE, Limits.OUTPUT_FILES);
        RunDirectory nightly = RunDirectory.of(root(), "nightly", false);
        RunDirectory frequent = RunDirectory.of(root(), "frequent", false);
        retention.written(nightly, nightly.segment(0), 1_000_000_000, now);
        IntStream.range(1, Limits.OUTPUT_FILES)
                .forEach(file -> retention.written(frequent, frequent.segment(file), 1, now));

        assertThat(retention.full(1)).isTrue();
        assertThat(retention.victims()).containsExactly(frequent.segment(1));
    }

    @Test
    void changelogRunsAreKeptApartFromTheJobsOtherRuns() throws IOException {
        Node node = new Node(20_000_000, 1_000_000);
        SampleRun scheduled = node.run("index_cron", 3);
        IntStream.range(0, 40).forEach(run -> node.end(node.begin("index_cron", "succeeded", "changelog", 1_000)));

        node.assertWhole(scheduled, 3);
        assertThat(node.runsOf(Optional.empty())).hasSize(1);
        assertThat(node.runsOf(Optional.of("index_cron"))).hasSizeGreaterThan(1);
        assertThat(bytesOnDisk()).isLessThan(150_000);
    }

    @Test
    @Tag("gate")
    void aHangingDiskBlocksNoJobAndTheBufferKeepsBothEnds() {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        freeSpace = (directory, bytes) -> disk.join();
        Node node = new Node();
        int lines = Limits.OUTPUT_BUFFER_BYTES / 10;

        SampleRun verbose = node.begin("verbose", "succeeded", "http", lines);
        SampleRun quiet = node.begin("quiet", "succeeded", "http", 5_000);
        node.recorder.publish(verbose.released(), false);
        disk.complete(null);

        node.assertWhole(node.end(quiet), 5_000);
        OutputChunk output = node.full(verbose);
        assertThat(output.text().startsWith(lines(100)) && output.text().endsWith("line " + lines + "\n"))
                .isTrue();
        assertThat(output.text().length()).isLessThan(Limits.OUTPUT_BUFFER_BYTES);
        assertThat(output.partial().orElseThrow()).contains("faster than the disk");
    }

    @Test
    void temporarilyFullDiskLeavesAnExplainedGapInTheOutput() {
        Node node = new Node();
        SampleRun run = node.begin("price", "succeeded", "http", 5_000);
        node.recorder.flush().join();
        freeSpace = (directory, bytes) -> FreeSpace.OF_FILE_SYSTEM.require(directory, Long.MAX_VALUE);
        node.recorder.append(run.id(), "lost");
        node.recorder.flush().join();
        freeSpace = (directory, bytes) -> {};
        node.recorder.append(run.id(), "end");

        OutputChunk output = node.full(node.end(run));

        assertThat(output.text()).endsWith("line 5000\n[5 bytes of output omitted]\nend\n");
        assertThat(output.partial().orElseThrow()).contains("MB are free");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 5_000})
    void outputThatWasNotReceivedInFullIsPartialAfterARestart(int lines) {
        Node node = new Node();
        SampleRun run = node.begin("price", "succeeded", "http", lines);
        node.recorder.markPartial(run.id(), "it was cut");
        node.end(run);

        assertThat(new Node().full(run).partial()).contains("The output from web1 is partial: it was cut.");
    }

    @Test
    void missingOutputErrorNamesTheDiskWriteFailure() {
        freeSpace = (directory, bytes) -> {
            throw new IOException("Read-only file system");
        };
        Node node = new Node();

        node.assertMissing(node.run("price", 5_000), "Read-only file system");
        node.assertMissing(node.run("price", 3), "Read-only file system");
    }

    @Test
    void aMaxSizeOfZeroStoresNothingAndDeletesEarlierRuns() throws IOException {
        new Node().run("price", 5_000);
        Node node = new Node(20_000_000, 0);
        node.sweep();

        node.assertMissing(node.run("price", 3), "output.maxSize is 0");
        assertThat(files()).isEmpty();
    }

    @Test
    @Tag("gate")
    void rapidRunsAreAllStoredAndTheNewestOutlastsTheRetentionPeriod() {
        Node node = new Node();
        List<SampleRun> all = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            all.add(node.begin("price", "succeeded", "http", 1));
            node.recorder.publish(all.get(i).released(), false);
        }
        node.recorder.close().toCompletableFuture().join();
        Node restarted = new Node();
        assertThat(restarted.runsOf(Optional.of("price"))).hasSize(20);

        now = now.plus(KEEP).plusSeconds(60);
        restarted.sweep();

        assertThat(restarted.runsOf(Optional.of("price"))).hasSize(1);
        restarted.assertWhole(all.get(19), 1);
    }
}
