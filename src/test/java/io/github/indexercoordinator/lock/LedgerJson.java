package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;

/** Gives tests in other packages the stored form of a ledger. */
public final class LedgerJson {
    private LedgerJson() {}

    public static JsonObject of(Ledger ledger) {
        return new JsonObject(Copy.NONE.textOf(ledger));
    }

    public static Ledger parse(String text) {
        return Copy.of(text).ledger();
    }
}
