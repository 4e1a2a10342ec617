package io.github.indexercoordinator.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

final class ReportTest {

    @Test
    void onlyAFailedCheckMakesTheExitCodeNonZero() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Report report = new Report(new PrintStream(output, true, UTF_8));
        report.row("start", "900 s");
        report.check("commands", "2", "3", true);
        assertThat(report.exitCode()).isZero();

        report.check("lost leases", "1", "0", false);
        report.check("requests", "5", "7", true);

        assertThat(report.exitCode()).isOne();
        assertThat(output.toString(UTF_8)).contains("| start | 900 s | | |", "| lost leases | 1 | 0 | **FAILED** |");
    }
}
