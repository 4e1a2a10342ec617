package io.github.indexercoordinator.magento;

import org.junit.jupiter.api.Tag;

/** Runs {@link DeadSessionsContract} on MariaDB. */
@Tag("slow")
final class DeadSessionsMariadbIT extends DeadSessionsContract {}
