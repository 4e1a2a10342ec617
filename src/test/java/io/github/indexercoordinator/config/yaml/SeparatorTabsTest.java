package io.github.indexercoordinator.config.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SeparatorTabsTest {
    @Test
    void tabsBetweenYamlTokensAreReplacedButTabsInValuesAreKept() {
        String yaml = "a:\t'x\ty'\t# 😀\n\t\nb:\t[\tc\td,\te]\nf:\t|\t# g\n  h\ti\n  \tj\n\t\nk:\tl\n";

        assertThat(SeparatorTabs.replace(yaml))
                .isEqualTo("a: 'x\ty' # 😀\n \nb: [ c\td, e]\nf: | # g\n  h\ti\n  \tj\n \nk: l\n");
    }
}
