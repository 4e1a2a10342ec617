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
    void errorFieldsCarryTheKindAndTheAdvice() {
        MissingOutput reworded = new MissingOutput(MissingOutput.Kind.NOT_HERE, "never seen");
        MissingOutput unreachable = new MissingOutput(MissingOutput.Kind.UNREACHABLE, "pod1 did not respond");

        assertThat(MissingOutput.inError(reworded.errorFields()).map(MissingOutput::kind))
                .contains(MissingOutput.Kind.NOT_HERE);
        assertThat(MissingOutput.inError(unreachable.errorFields()).map(read -> read.sentence("r1")))
                .contains(unreachable.sentence("r1"));
    }

    @Test
    void missingOutputAdviceIsNotRepeatedWhenANodeRelaysIt() {
        String sentence = new MissingOutput(MissingOutput.Kind.UNREACHABLE, "pod1 did not respond").sentence("r1");
        String reason = MissingOutput.reasonIn(sentence, "r1").orElseThrow();

        assertThat(MissingOutput.gone(reason).sentence("r1")).isEqualTo(sentence);
    }
}
