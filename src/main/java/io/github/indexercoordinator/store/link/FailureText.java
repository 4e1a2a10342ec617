package io.github.indexercoordinator.store.link;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes network errors for operators, without Java terms. */
public final class FailureText {

    /** The message of a Vert.x timeout. */
    private static final Pattern TIMEOUT = Pattern.compile("Timeout (\\d+) \\(ms\\) fired");

    private static final int LONGEST = 300;

    private FailureText() {}

    public static Throwable rootCause(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    /** Describes a {@link #rootCause}. Pass the result through {@link #printable} before logging it. */
    public static String describe(Throwable root) {
        String message = String.valueOf(root.getMessage());
        Matcher timeout = TIMEOUT.matcher(message);
        if (timeout.matches()) {
            return "no response within " + timeout.group(1) + " ms";
        }
        if (root instanceof ConnectException && message.startsWith("Connection refused")) {
            return "connection refused";
        }
        if (root instanceof UnsupportedAddressTypeException) {
            return "IPv6 is not available on this host; use an IPv4 address";
        }
        if (root instanceof UnknownHostException) {
            return "unknown host: " + message;
        }
        if (root instanceof ClosedChannelException || message.startsWith("CONNECTION_CLOSED")) {
            return "the connection was closed";
        }
        return root.getMessage() == null ? root.getClass().getSimpleName() : message;
    }

    /** Shortens a server's message to 300 characters and replaces its control characters. */
    public static String printable(String text) {
        String shortened = text.length() > LONGEST ? text.substring(0, LONGEST) + "…" : text;
        return shortened.replaceAll("\\p{Cntrl}", "?");
    }
}
