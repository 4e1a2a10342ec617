package io.github.indexercoordinator.monitor.metrics;

import io.opentelemetry.api.GlobalOpenTelemetry;
import java.lang.reflect.Field;

/**
 * Decides whether an embedded node may use {@link GlobalOpenTelemetry}. Its first use installs a permanent no-op
 * instance, after which the application could not register its own.
 */
public final class GlobalTelemetry {
    private static final String AUTOCONFIGURE = "otel.java.global-autoconfigure.enabled";
    private static final String AUTOCONFIGURE_VARIABLE = "OTEL_JAVA_GLOBAL_AUTOCONFIGURE_ENABLED";

    /** Both supply the instance at its first use. Older agents do not answer {@code isSet}. */
    private static final boolean SUPPLIED_ON_DEMAND = hasAgent() || isAutoconfigured();

    private GlobalTelemetry() {}

    /** Whether the application or its operator has provided an instance. */
    public static boolean isProvided() {
        try {
            return SUPPLIED_ON_DEMAND || GlobalOpenTelemetry.isSet();
        } catch (NoSuchMethodError olderApi) {
            return isSetInOlderApi();
        }
    }

    /** The application chooses the API's version. Those without {@code isSet} all have this field. */
    private static boolean isSetInOlderApi() {
        try {
            Field instance = GlobalOpenTelemetry.class.getDeclaredField("globalOpenTelemetry");
            return instance.trySetAccessible() && instance.get(null) != null;
        } catch (ReflectiveOperationException renamed) {
            return false;
        }
    }

    private static boolean hasAgent() {
        return ClassLoader.getSystemResource("io/opentelemetry/javaagent/OpenTelemetryAgent.class") != null;
    }

    private static boolean isAutoconfigured() {
        return Boolean.parseBoolean(System.getProperty(AUTOCONFIGURE, System.getenv(AUTOCONFIGURE_VARIABLE)));
    }
}
