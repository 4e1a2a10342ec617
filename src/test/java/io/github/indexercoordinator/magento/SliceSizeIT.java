package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the slice size adapts in a model shop, where a slice's duration is a fixed cost plus a cost per product.
 */
@Tag("gate")
final class SliceSizeIT {
    private static final String MODEL = """
            [, $first, $later, $hidden, $perProduct] = array_map('floatval', $argv);
            $sizes = new SliceSize();
            foreach (range(1, 30) as $slice) {
                $measured = $slice === 1 ? $first : $later;
                $size = $sizes->beginLargeSlice(new PassPlan(), $slice - 1);
                $seconds = $measured + $hidden + $perProduct * $size;
                $sizes->observe($size, $seconds);
                if ($size === $sizes->current()) {
                    $sizes->adapt($seconds, $measured, $slice - 1);
                }
                if ($slice === 5) {
                    $sizes->observe(1, $later + $hidden + 10); // A small slice waits for a lock.
                }
            }
            echo $sizes->current();
            """;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case | measured fixed cost of the first and of later slices | Magento's | per product | final size
            usual shop                   | 1  | 1  | 0  | 0.007 | 800  | 860
            fast shop                    | 0  | 0  | 0  | 0.001 | 2000 | 2000
            one slow start               | 9  | 1  | 0  | 0.007 | 800  | 860
            slice just under 30 s        | 1  | 1  | 0  | 0.057 | 500  | 500
            slow shop                    | 1  | 1  | 0  | 0.2   | 100  | 145
            huge changelog               | 6  | 6  | 0  | 0.007 | 1715 | 2200
            growing outranks shrinking   | 20 | 20 | 0  | 0.03  | 1334 | 1700
            fixed cost inside an indexer | 1  | 1  | 5  | 0.007 | 1715 | 2200
            the same, above 30 s         | 1  | 1  | 40 | 0.01  | 8200 | 10300
            """)
    void sliceSizeAdaptsToSliceDurationAndFixedCost(
            String name, String first, String later, String hidden, String perProduct, int least, int most)
            throws Exception {
        assertThat(SliceCode.run(MODEL, first, later, hidden, perProduct))
                .as(name)
                .asInt()
                .isBetween(least, most);
    }
}
