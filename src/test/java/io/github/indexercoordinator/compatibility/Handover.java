package io.github.indexercoordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.PhpShop;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** One version leaves the work of a {@link MagentoScenario} to another. */
interface Handover {
    /** Opens a shop with the unfinished work, and returns the scripts that must complete it. */
    MagentoScripts takeOver(Path root) throws Exception;

    /**
     * Supplies the handovers of these scenarios: an upgrade from each recording, and a rollback from the current
     * version to the last release. In a recording named {@code *.rollback.sql}, 1.2.0 has played the scenario, and the
     * older release that the recording belongs to has then run on that shop.
     */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @ArgumentsSource(Provider.class)
    @interface Of {
        MagentoScenario[] value();
    }

    final class Provider extends AnnotationBasedArgumentsProvider<Of> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, Of scenarios) {
            return Stream.of(scenarios.value())
                    .flatMap(scenario -> handovers(scenario).stream())
                    .map(Arguments::of);
        }

        private static List<Named<Handover>> handovers(MagentoScenario scenario) {
            List<Named<Handover>> handovers = new ArrayList<>();
            for (Release release : Release.values()) {
                for (String extension : List.of(".sql", ".rollback.sql")) {
                    Path fixture = release.fixture(scenario.fixtureName() + extension);
                    if (Files.exists(fixture)) {
                        handovers.add(Named.of(
                                fixture.getFileName() + " of " + release,
                                root -> upgrade(fixture, scenario.openShop(root))));
                    }
                }
            }
            assertThat(handovers).as("the recordings of %s", scenario).isNotEmpty();
            handovers.add(Named.of("rollback after " + scenario, root -> rollback(scenario, root)));
            return handovers;
        }
    }

    /** Restores a recording, and returns the current scripts. */
    static MagentoScripts upgrade(Path fixture, PhpShop shop) throws Exception {
        ShopRecording.restore(fixture, shop);
        return MagentoScripts.current(shop);
    }

    private static MagentoScripts rollback(MagentoScenario scenario, Path root) throws Exception {
        PhpShop shop = scenario.openShop(root);
        scenario.play(MagentoScripts.current(shop));
        return MagentoScripts.ofLastRelease(shop);
    }
}
