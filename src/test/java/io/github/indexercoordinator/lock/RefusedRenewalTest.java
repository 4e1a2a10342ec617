package io.github.indexercoordinator.lock;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RefusedRenewalTest {
    private static final String OURS = "web1:1:0000000000000001";
    private static final Map<String, String> TOKENS =
            Map.of("ours", OURS, "other", "web2:1:0000000000000002", "revoked", OwnerToken.REVOKED + OURS, "none", "");

    /** The run's own fencing token is 10. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
        # situation,                       locks,        last run, fence, held, dispensable, alive, loss, displaced, kept
        a trigger changed the ledger,      ours ours,       ours,  10, true,  false, false,        , false, false
        the store lost its data,           none none,       none,  0,  true,  false, false,        , false, false
        a later run has come and gone,     none none,       other, 20, true,  true,  false, MISSING, true,  false
        the same in a store that was down, none none,       other, 20, false, true,  false,        , true,  false
        a later run was revoked,           none none,       none,  21, true,  true,  false, REVOKED, true,  false
        a later run holds the locks,       other other,     other, 20, true,  true,  false, TAKEN,   true,  false
        a needed store gave one lock away, ours other,      ours,  10, true,  false, false, TAKEN,   true,  false
        an ended run left its locks,       other other,     other, 5,  false, true,  false,        , true,  false
        that run is still alive,           other other,     other, 5,  false, true,  true,  TAKEN,   true,  false
        an operator revoked the locks,     revoked revoked, none,  11, true,  false, false, REVOKED, true,  true
        the store missed the revocation,   ours ours,       none,  11, true,  false, false, REVOKED, false, true
        an operator freed the locks,       none none,       none,  11, true,  true,  false, REVOKED, true,  false
        only one lock is revoked,          revoked ours,    ours,  10, true,  true,  false, REVOKED, true,  false
        revoked locks expired in an outage, none none,      none,  11, false, true,  false, REVOKED, true,  true
        the same in a needed store,        none none,       none,  11, false, false, false, REVOKED, true,  false
        """)
    void refusedRenewalIsClassifiedByTheStoredLocksAndLedger(
            String situation,
            String owners,
            String lastRun,
            long fence,
            boolean held,
            boolean dispensable,
            boolean secondHolderIsAlive,
            Lease.@Nullable Loss loss,
            boolean displaced,
            boolean kept) {
        List<LockStore.Lock> locks = Stream.of(owners.split(" "))
                .map(owner -> new LockStore.Lock(requireNonNull(TOKENS.get(owner)), Optional.empty()))
                .toList();
        Copy stored = Copy.of(
                JsonObject.of("fence", fence, "run", TOKENS.get(lastRun)).encode());

        RefusedRenewal refusal =
                new RefusedRenewal(new LastRun(10, OURS, 1, RunInfo.NONE), locks, stored, held, dispensable);

        assertThat(refusal.loss(secondHolderIsAlive)).isEqualTo(Optional.ofNullable(loss));
        assertThat(refusal.isDisplaced()).isEqualTo(displaced);
        assertThat(refusal.allowsKeepingRevokedLocks()).isEqualTo(kept);
    }

    @Test
    void freeLockWithALedgerInANewerFormatEndsTheLease() {
        Copy stored = Copy.of(JsonObject.of("format", 99).encode());
        assertThat(stored.newerFormat()).isTrue();

        RefusedRenewal refusal = new RefusedRenewal(
                new LastRun(10, OURS, 1, RunInfo.NONE),
                List.of(LockStore.Lock.FREE),
                stored,
                /* held= */ true,
                /* dispensable= */ true);

        assertThat(refusal.loss(/* secondHolderIsAlive= */ false)).isPresent();
    }
}
