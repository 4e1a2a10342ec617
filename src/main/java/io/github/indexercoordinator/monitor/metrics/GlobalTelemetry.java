package io.github.indexercoordinator.monitor.metrics;

import io.opentelemetry.api.GlobalOpenTelemetry;
import java.lang.reflect.Field;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether an embedded node may use {@link GlobalOpenTelemetry}. If no instance is registered yet, using that
 * class installs a permanent no-op instance, after which the application cannot register its own. The API may also be
 * missing from the application's class path.
 */
public final class GlobalTelemetry {
    private static final Logger LOG = LoggerFactory.getLogger(GlobalTelemetry.class);
    private static final String AUTOCONFIGURE = "otel.java.global-autoconfigure.enabled";
    private static final String AUTOCONFIGURE_VARIABLE = "OTEL_JAVA_GLOBAL_AUTOCONFIGURE_ENABLED";

    /**
     * Whether the Java agent or autoconfiguration will supply the instance on first use. This is checked separately
     * because older agents do not support {@code isSet}.
     */
    private static final boolean SUPPLIED_ON_DEMAND = hasAgent() || isAutoconfigured();

    private static final boolean HAS_API =
            GlobalTelemetry.class.getClassLoader().getResource("io/opentelemetry/api/GlobalOpenTelemetry.class")
                    != null;

    private GlobalTelemetry() {}

    public static boolean hasApi() {
        return HAS_API;
    }

    /**
     * Warns if the OpenTelemetry agent is attached but the API is not on the class path. The agent does not supply the
     * API, so the spans would be silently missing.
     */
    public static void warnIfAgentLacksApi() {
        if (!HAS_API && hasAgent()) {
            LOG.warn("the OpenTelemetry agent receives no spans from this node, because opentelemetry-api is not on the"
                    + " class path; to get them, remove its exclusion from the indexer-coordinator dependency");
        }
    }

    /** Whether the application or its operator has provided an instance. */
    public static boolean isProvided() {
        if (!HAS_API) {
            return false;
        }
        try {
            return SUPPLIED_ON_DEMAND || GlobalOpenTelemetry.isSet();
        } catch (NoSuchMethodError olderApi) {
            return isSetInOlderApi();
        }
    }

    /**
     * Replaces {@code isSet} if the application uses an older version of the API, by reading the private field that
     * holds the instance.
     */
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
