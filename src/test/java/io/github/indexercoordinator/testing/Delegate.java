package io.github.indexercoordinator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fake for the object behind a decorator. It checks that the decorator forwards each method of the interface, because
 * the compiler accepts a decorator that omits a default method.
 */
public final class Delegate<T> {
    private final Class<T> type;
    private final List<Call> calls = new ArrayList<>();
    private final List<Object> samples = new ArrayList<>(List.of(
            "text",
            7,
            true,
            Duration.ofSeconds(7),
            List.of("item"),
            Optional.of("value"),
            Future.succeededFuture("result")));

    private record Call(String method, List<Object> arguments) {}

    /**
     * Creates a fake of the given interface. The samples supply arguments and results for types that have no built-in
     * sample.
     */
    public Delegate(Class<T> type, Object... samples) {
        this.type = type;
        this.samples.addAll(0, List.of(samples));
    }

    public T instance() {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> receive(method, arguments)));
    }

    private @Nullable Object receive(Method method, Object @Nullable [] arguments) {
        calls.add(new Call(method.getName(), arguments == null ? List.of() : List.of(arguments)));
        return method.getReturnType() == void.class ? null : sample(method.getReturnType());
    }

    /** Asserts that every method that is not excluded forwards its arguments and returns this delegate's result. */
    public void assertReceivesAllExcept(T decorator, String... excluded) throws ReflectiveOperationException {
        for (Method method : type.getMethods()) {
            if (!Modifier.isStatic(method.getModifiers()) && !List.of(excluded).contains(method.getName())) {
                assertReceives(decorator, method);
            }
        }
    }

    private void assertReceives(T decorator, Method method) throws ReflectiveOperationException {
        List<Object> arguments =
                Stream.of(method.getParameterTypes()).map(this::sample).toList();
        calls.clear();

        Object result = method.invoke(decorator, arguments.toArray());

        assertThat(calls).containsExactly(new Call(method.getName(), arguments));
        if (method.getReturnType() != void.class) {
            assertThat(valueOf(result)).as(method.getName()).isEqualTo(valueOf(sample(method.getReturnType())));
        }
    }

    private static Object valueOf(Object result) {
        return result instanceof Future<?> future ? future.result() : result;
    }

    private Object sample(Class<?> wanted) {
        Class<?> boxed = MethodType.methodType(wanted).wrap().returnType();
        return samples.stream()
                .filter(boxed::isInstance)
                .findFirst()
                .orElseThrow(() -> new AssertionError("pass a sample of " + wanted + " to the constructor"));
    }
}
