package io.github.indexercoordinator.magento.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Maps exit codes and the output of different Magento versions to verdicts. */
final class VerdictTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0   | true  | SUCCEEDED      | Product Price index has been rebuilt successfully in 00:00:07
            0   | true  | SUCCEEDED      | Product Price index has been rebuilt successfully in 00:00:00
            0   | false | NO_OP          | Product Price index has been rebuilt successfully in 00:00:00
            0   | true  | FAILED         | nothing that is known
            1   | false | NEEDS_REPAIR   | Product Price index process error during indexation process:; Table "catalog_product_index_price_replica" does not exist
            0   | true  | FAILED         | Product Price indexer process unknown error:; Stock index has been rebuilt successfully in 00:00:01
            0   | true  | MAGENTO_LOCKED | Product Price index is locked by another reindex process. Skipping.; Stock index has been rebuilt successfully in 00:00:01
            1   | true  | MAGENTO_LOCKED | process error during indexation process:; Product Price index is locked by another reindex process. Skipping.
            1   | false | MAGENTO_LOCKED | Category Products index process error during indexation process:; Could not acquire lock for index: catalog_category_product
            1   | false | RETRYABLE      | Product Price index process error during indexation process:; SQLSTATE[40001]: Serialization failure: 1213 Deadlock found when trying to get lock
            1   | false | RETRYABLE      | SQLSTATE[HY000]: General error: 1205 Lock wait timeout exceeded; try restarting transaction
            1   | false | RETRYABLE      | Stock index is locked by another reindex process. Skipping.; 1213 Deadlock found
            1   | false | NEEDS_REPAIR   | SQLSTATE[42S02]: Base table or view not found: 1146 Table 'm2.catalog_product_index_price_replica' doesn't exist
            1   | false | NEEDS_REPAIR   | 1146 Table 'm2.catalog_product_index_price_tmp' doesn't exist; 1213 Deadlock found
            1   | false | FAILED         | SQLSTATE[42S02]: Base table or view not found: 1146 Table 'm2.some_module' doesn't exist
            1   | true  | FAILED         | Product Price index process error during indexation process:; Notice: Undefined index: price
            1   | true  | FAILED         | Product Price index has been rebuilt successfully in 00:00:07
            137 | false | FAILED         | Product Price index
            255 | false | FAILED         | PHP Fatal error:  Allowed memory size of 2147483648 bytes exhausted
            """)
    void exitCodeOutputAndIndexerStateDetermineTheVerdict(int exitCode, boolean built, Verdict verdict, String output) {
        OutputSigns signs = new OutputSigns();
        Set.of(output.split("; ")).forEach(signs::add);
        assertEquals(verdict, Verdict.of(exitCode, signs.all(), built));
    }
}
