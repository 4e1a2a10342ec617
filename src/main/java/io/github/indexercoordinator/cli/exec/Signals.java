package io.github.indexercoordinator.cli.exec;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Handles the signals that stop a process. Java has no public API that keeps a signal from terminating the JVM, so this
 * class uses {@code sun.misc.Signal}, which every JDK since 1.2 has. It uses reflection, because the compiler warns
 * about direct references to that class.
 */
public final class Signals {
    private static final int SIGNALLED = 128;
    private static final List<Signal> HANDLED =
            List.of(new Signal("HUP", 1), new Signal("INT", 2), new Signal("TERM", 15));

    private Signals() {}

    /** A signal's name, such as {@code INT}, and its number, which POSIX fixes for the signals handled here. */
    public record Signal(String name, int number) {
        /** The exit code of a process that this signal has terminated. */
        public int exitCode() {
            return SIGNALLED + number;
        }
    }

    /**
     * From now on, HUP, INT and TERM call the listener on a JVM thread instead of terminating the JVM.
     *
     * @return the names of the handled signals. The JVM cannot handle one that was ignored when it started.
     */
    @CanIgnoreReturnValue
    public static Set<String> handle(Consumer<Signal> listener) {
        Set<String> handled = new HashSet<>();
        try {
            for (Signal signal : HANDLED) {
                if (handle(signal, listener)) {
                    handled.add(signal.name());
                }
            }
            return handled;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JVM has no sun.misc.Signal", e);
        }
    }

    private static boolean handle(Signal signal, Consumer<Signal> listener) throws ReflectiveOperationException {
        Class<?> type = Class.forName("sun.misc.Signal");
        Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
        Object handler = Proxy.newProxyInstance(
                Signals.class.getClassLoader(), new Class<?>[] {handlerType}, (proxy, method, arguments) -> {
                    listener.accept(signal);
                    return null;
                });
        Object raw = type.getConstructor(String.class).newInstance(signal.name());
        try {
            Object previous = type.getMethod("handle", type, handlerType).invoke(null, raw, handler);
            return !handlerType.getField("SIG_IGN").get(null).equals(previous);
        } catch (InvocationTargetException reserved) {
            // The JVM was started with -Xrs.
            return false;
        }
    }
}
