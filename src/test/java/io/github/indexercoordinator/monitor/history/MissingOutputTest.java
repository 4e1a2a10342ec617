package io.github.indexercoordinator.monitor.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MissingOutputTest {
    @Test
    void adviceForAnUnreachableNodeIsToSearchItsLog() {
        assertThat(new MissingOutput(MissingOutput.Kind.UNREACHABLE, "pod1 did not respond").sentence("r1"))
                .contains("search its log for the run ID");
    }

    @Test
    void missingOutputAdviceIsNotRepeatedWhenANodeRelaysIt() {
        String sentence = new MissingOutput(MissingOutput.Kind.UNREACHABLE, "pod1 did not respond").sentence("r1");
        String reason = MissingOutput.reasonIn(sentence, "r1").orElseThrow();

        assertThat(MissingOutput.gone(reason).sentence("r1")).isEqualTo(sentence);
    }
}
