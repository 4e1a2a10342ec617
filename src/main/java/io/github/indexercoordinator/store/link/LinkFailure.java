package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.config.host.FileContent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/**
 * The failure of a Redis or MySQL command. {@link #kind} indicates whether the command may have taken effect. The
 * message contains no secret, and there is no stack trace.
 */
public final class LinkFailure extends Exception {
    private static final long serialVersionUID = 1L;

    /** What is known of the command's effect. */
    public enum Kind {
        /** The command never left this process, so it is safe to send again. */
        NOT_SENT,
        /** The command was sent but not answered. It may have taken effect, or may still do so. */
        UNKNOWN,
        /** The server rejected the command, for example with {@code OOM} or {@code READONLY}. */
        REFUSED,
        /** The command fails until an operator fixes the cause, such as a wrong password or a missing permission. */
        FAULT
    }

    /** The code for a server that does not match the configuration, such as a sentinel in place of a primary. */
    static final String UNFIT = "UNFIT";

    static final String LINKAGE = "LINKAGE";

    /** The TLS handshake failed for a lasting reason, such as an untrusted certificate. */
    static final String TLS = "TLS";

    /** The connection ended or timed out during the TLS handshake, as it does at a proxy that has no server yet. */
    static final String TLS_INTERRUPTED = "TLS_INTERRUPTED";

    /** Faults that can be temporary while a site is starting. MySQL's 1049 means that the database does not exist. */
    private static final Set<String> STARTUP_FAULTS = Set.of(TLS_INTERRUPTED, "FILE", "1049");

    private final Kind kind;
    private final String code;
    private final boolean unknownHost;

    /** @param code see {@link #code} */
    public LinkFailure(Kind kind, String code, String message) {
        this(kind, code, message, /* unknownHost= */ false);
    }

    private LinkFailure(Kind kind, String code, String message, boolean unknownHost) {
        // These failures are frequent during an outage, and a stack trace would show only the event loop.
        super(message, null, false, false);
        this.kind = kind;
        this.code = code;
        this.unknownHost = unknownHost;
    }

    /** What is known of the command's effect. */
    public Kind kind() {
        return kind;
    }

    /**
     * The server's error code, such as {@code OOM} or {@code 1205}, or one of the coordinator's own, such as {@code
     * TLS}. Empty if there is none, as when the server was unreachable or did not reply.
     */
    public String code() {
        return code;
    }

    /** Whether the server does not match the configured topology, so that retrying cannot help. */
    public boolean isMisconfiguration() {
        return code.equals(UNFIT);
    }

    /** Whether waiting cannot help, as when the server refuses the credentials or TLS. */
    public boolean isPermanent() {
        return kind == Kind.FAULT && !STARTUP_FAULTS.contains(code);
    }

    /** Whether a library on the class path is incompatible. The server itself may be healthy. */
    public boolean isLinkageError() {
        return code.equals(LINKAGE);
    }

    /** Whether a server's host name could not be resolved. */
    public boolean isUnknownHost() {
        return unknownHost;
    }

    /** Whether the DNS lookup of a server's host name timed out. */
    public boolean isLookupTimeout() {
        return String.valueOf(getMessage()).contains(ResolvedHost.TIMED_OUT);
    }

    /** Returns a failure with the same code, but with this kind and message. */
    LinkFailure reworded(Kind newKind, String message) {
        return new LinkFailure(newKind, code, message, unknownHost);
    }

    /** Converts the errors that both client libraries share: network, TLS and unreadable files. */
    static LinkFailure of(Throwable cause) {
        for (Throwable each = cause; each != null; each = each.getCause()) {
            if (each instanceof LinkageError) {
                return new LinkFailure(
                        Kind.FAULT,
                        LINKAGE,
                        "a library on the class path is incompatible (" + FailureText.printable(each.toString()) + ")");
            }
        }
        Throwable root = FailureText.rootCause(cause);
        String description = FailureText.printable(FailureText.describe(root));
        if (cause instanceof SSLException || root instanceof SSLException || root instanceof GeneralSecurityException) {
            return new LinkFailure(
                    Kind.FAULT,
                    isInterruption(root) ? TLS_INTERRUPTED : TLS,
                    "the TLS handshake failed: " + description);
        }
        return root instanceof FileContent.Unreadable
                ? new LinkFailure(Kind.FAULT, "FILE", description)
                : new LinkFailure(Kind.UNKNOWN, "", description, root instanceof UnknownHostException);
    }

    private static boolean isInterruption(Throwable root) {
        if (root instanceof SSLException) {
            return root instanceof SslHandshakeTimeoutException;
        }
        return root instanceof IOException;
    }

    /** Combines the failures of several servers. The result is a misconfiguration only if all of them are. */
    static LinkFailure combine(List<LinkFailure> failures) {
        LinkFailure first = failures.stream()
                .filter(failure -> !failure.isMisconfiguration())
                .findFirst()
                .orElse(failures.get(0));
        return new LinkFailure(
                first.kind(),
                first.code(),
                failures.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")),
                failures.stream().anyMatch(LinkFailure::isUnknownHost));
    }

    /**
     * The failure to report for a command that was never sent because of this failure. Its kind is {@code NOT_SENT},
     * unless this failure is a {@code FAULT}.
     */
    LinkFailure beforeSending() {
        return kind == Kind.FAULT
                ? this
                : new LinkFailure(Kind.NOT_SENT, "", String.valueOf(getMessage()), unknownHost);
    }

    /** Adds the server's name to the message, if this failure has an error code. */
    LinkFailure from(String server) {
        return code.isEmpty() ? this : reworded(kind, server + " rejects lock operations: " + getMessage());
    }

    static LinkFailure notSent(String message) {
        return new LinkFailure(Kind.NOT_SENT, "", message);
    }

    public static LinkFailure unknown(String message) {
        return new LinkFailure(Kind.UNKNOWN, "", message);
    }
}
