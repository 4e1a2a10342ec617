package io.github.indexercoordinator.magento;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The size of slices in a model shop, where a slice takes a fixed time and a time per product. */
final class SliceSizeIT {
    private static final String MODEL = """
            require 'src/main/resources/magento/Slice/SliceSize.php';
            [, $first, $early, $late, $perProduct] = $argv;
            $size = new IndexerCoordinator\\Cron\\Slice\\SliceSize();
            foreach (range(1, 39) as $slice) {
                $seconds = ($slice === 1 ? $first : ($slice < 5 ? $early : $late)) + $perProduct * $size->next();
                $size->adapt($seconds);
                echo $seconds, "\\n";
            }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # fixed cost of the first, the next and later slices | per product | usual seconds | most seconds
            1   | 0.5 | 0.5 | 0.007 | 4  | 4.5
            9   | 0.5 | 0.5 | 0.007 | 4  | 9.5
            1   | 0.5 | 0.5 | 0.030 | 4  | 7
            0.5 | 0.5 | 5   | 0.007 | 15 | 17
            10  | 10  | 10  | 0.007 | 30 | 32
            """)
    void sliceTakesFourSecondsOrThreeTimesItsFixedCost(
            String first, String early, String late, String perProduct, double usual, double most) throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v php").start().waitFor() == 0, "needs php");
        Process php = new ProcessBuilder("php", "-r", MODEL, "--", first, early, late, perProduct)
                .redirectErrorStream(true)
                .start();

        List<Double> seconds = new String(php.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .map(Double::valueOf)
                .toList();

        assertThat(seconds).hasSize(39).allMatch(time -> time <= most);
        assertThat(seconds.get(38)).isBetween(0.9 * usual, 1.1 * usual);
    }
}
