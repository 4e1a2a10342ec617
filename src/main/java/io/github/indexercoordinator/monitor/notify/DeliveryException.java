package io.github.indexercoordinator.monitor.notify;

import java.time.Duration;

/** A target did not accept a message. The text is one line for the operator. */
final class DeliveryException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Duration retryAfter;
    private final boolean refusal;

    DeliveryException(String message, Duration retryAfter) {
        this(message, retryAfter, /* refusal= */ false);
    }

    private DeliveryException(String message, Duration retryAfter, boolean refusal) {
        super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.retryAfter = retryAfter;
        this.refusal = refusal;
    }

    /** The target has received the message, and may have refused it for its content. */
    static DeliveryException refusal(String message) {
        return new DeliveryException(message, Duration.ZERO, /* refusal= */ true);
    }

    /** The same failure with a different text. */
    static DeliveryException reworded(Throwable failure, String message) {
        return new DeliveryException(message, retryAfterOf(failure), isRefusal(failure));
    }

    static boolean isRefusal(Throwable failure) {
        return failure instanceof DeliveryException known && known.refusal;
    }

    /** How long the target has asked its clients to wait; zero if it has not. */
    static Duration retryAfterOf(Throwable failure) {
        return failure instanceof DeliveryException known ? known.retryAfter : Duration.ZERO;
    }
}
