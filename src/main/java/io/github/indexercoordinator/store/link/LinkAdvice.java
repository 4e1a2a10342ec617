package io.github.indexercoordinator.store.link;

import java.util.Optional;

/** What an operator can do about a connection that fails until its cause is fixed. */
public final class LinkAdvice {
    private LinkAdvice() {}

    /** Empty if the failure may pass by itself. */
    public static Optional<String> of(boolean mysql, LinkFailure failure) {
        if (failure.kind() != LinkFailure.Kind.FAULT) {
            return Optional.empty();
        }
        if (failure.isLinkageError()) {
            return Optional.of(LinkFailure.LINKAGE_ADVICE);
        }
        return Optional.of(mysql ? MysqlErrors.advice(failure.code()) : RedisErrors.advice(failure.code()));
    }
}
