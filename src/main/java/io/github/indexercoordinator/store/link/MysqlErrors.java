package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.store.link.LinkFailure.Kind;
import io.vertx.mysqlclient.MySQLException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the errors of MySQL, MariaDB and their client to a {@link LinkFailure}. */
final class MysqlErrors {
    /** Extracts the server's message from the text that the Vert.x client wraps around it. */
    private static final Pattern SERVER_MESSAGE = Pattern.compile("(?s)\\{errorMessage=(.*), errorCode=.*");
    /** Access denied, unknown database, blocked host, no permission for a table, column or command. */
    private static final Set<Integer> FAULTS = Set.of(1044, 1045, 1049, 1129, 1130, 1142, 1143, 1227, 1370, 1698);

    private MysqlErrors() {}

    static LinkFailure of(Throwable cause) {
        if (cause instanceof LinkFailure failure) {
            return failure;
        }
        if (cause instanceof MySQLException error) {
            return of(error.getErrorCode(), serverMessage(error));
        }
        String message = String.valueOf(cause.getMessage());
        return message.startsWith("Connection is not active now")
                ? LinkFailure.notSent(message)
                : LinkFailure.of(cause);
    }

    static LinkFailure of(int code, String text) {
        Kind kind = FAULTS.contains(code) ? Kind.FAULT : Kind.REFUSED;
        return new LinkFailure(kind, Integer.toString(code), FailureText.printable(code + " " + text));
    }

    private static String serverMessage(MySQLException error) {
        Matcher matcher = SERVER_MESSAGE.matcher(String.valueOf(error.getMessage()));
        return matcher.matches() ? matcher.group(1) : String.valueOf(error.getMessage());
    }
}
