package io.github.indexercoordinator.config;

import java.util.regex.Pattern;

/**
 * Why the configuration is loaded. An unset or empty environment variable, or a shell line that a node would refuse,
 * is an error in the keys that the purpose needs, and a warning in the others.
 */
public enum Purpose {
    /** Running a node. All keys are needed. */
    NODE,
    /** Checking a node's configuration in a command, which can have a smaller heap. All keys are needed. */
    CHECK,
    /** A command that works with the lock stores but runs no configured job. */
    CLIENT,
    /** Sending a trigger, which works without a MySQL login. */
    TRIGGER,
    /** Sending a test notification. */
    NOTIFY;

    private static final Pattern CLIENT_KEYS = Pattern.compile(
            "node|namespace|include|(redis|mysql|lock|triggers|events|history|magento)\\..*|door\\.socket|http\\.(host|port)"
                    + "|indexers\\.\\*\\.(group|ttl|heartbeat|killGrace|successCodes|enabled)|defaults\\.(successCodes|enabled)");

    boolean needs(Key<?> key) {
        return switch (this) {
            case NODE, CHECK -> true;
            case CLIENT -> CLIENT_KEYS.matcher(key.path()).matches();
            case TRIGGER -> CLIENT.needs(key) && !key.equals(Schema.MYSQL_PASSWORD);
            case NOTIFY ->
                key.path().startsWith("notify.")
                        || key.equals(Schema.HTTP_PUBLIC_URL)
                        || (CLIENT.needs(key) && !key.name().equals("password"));
        };
    }
}
