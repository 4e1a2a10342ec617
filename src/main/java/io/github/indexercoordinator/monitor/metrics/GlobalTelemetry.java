package io.github.indexercoordinator.monitor.metrics;

import io.opentelemetry.api.GlobalOpenTelemetry;
import java.lang.reflect.Field;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether an embedded node may use {@link GlobalOpenTelemetry}. The first use of that class installs a
 * permanent no-op instance, after which the application could not register its own. An application can also exclude the
 * API.
 */
public final class GlobalTelemetry {
    private static final Logger LOG = LoggerFactory.getLogger(GlobalTelemetry.class);
    private static final String AUTOCONFIGURE = "otel.java.global-autoconfigure.enabled";
    private static final String AUTOCONFIGURE_VARIABLE = "OTEL_JAVA_GLOBAL_AUTOCONFIGURE_ENABLED";

    /**
     * The Java agent and autoconfiguration both supply the instance on first use. Older agents do not support
     * {@code isSet}.
     */
    private static final boolean SUPPLIED_ON_DEMAND = hasAgent() || isAutoconfigured();

    private static final boolean HAS_API =
            GlobalTelemetry.class.getClassLoader().getResource("io/opentelemetry/api/GlobalOpenTelemetry.class")
                    != null;

    private GlobalTelemetry() {}

    public static boolean hasApi() {
        return HAS_API;
    }

    /** The agent does not supply the API, so without this warning the spans would be silently missing. */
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
     * The application chooses the API's version. All versions without {@code isSet} have the field that is read here.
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
