package io.github.indexercoordinator.compatibility;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.JavaDocLikeClassFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the types that docs/reference/embedding.md declares as the Java API. */
@Tag("slow")
final class JavaApiIT {
    private static final String ROOT = "io.github.indexercoordinator.";
    private static final Pattern CODE = Pattern.compile("`([\\w.]+)`");
    private static final Pattern JAVADOC_INCLUDE = Pattern.compile("<include>\\*\\*/(indexercoordinator/.*)</include>");
    private static final Pattern TOP_LEVEL_TYPE = Pattern.compile(Pattern.quote(ROOT) + "([a-z]+\\.)*[A-Z]\\w*");

    @Test
    void signaturesOfSupportedTypesNameOnlyListedTypes() throws Exception {
        Set<String> named = new TreeSet<>();
        for (String type : listedTypes()) {
            if (!opaqueTypes().contains(type)) {
                signatures(Class.forName(type))
                        .flatMap(signature -> TOP_LEVEL_TYPE.matcher(signature).results())
                        .map(MatchResult::group)
                        .forEach(named::add);
            }
        }
        assertThat(named).contains(ROOT + "config.Configuration").isSubsetOf(listedTypes());
    }

    @Test
    void javadocCoversTheSupportedTypesAndPassesDoclint(@TempDir Path output) throws Exception {
        List<String> files = listedTypes().stream()
                .filter(not(opaqueTypes()::contains))
                .map(type -> type.replace('.', '/') + ".java")
                .toList();
        assertThat(JAVADOC_INCLUDE.matcher(Files.readString(Path.of("pom.xml"))).results())
                .map(include -> "io/github/" + include.group(1))
                .containsExactlyInAnyOrderElementsOf(files);

        List<String> arguments = new ArrayList<>(List.of(
                "-quiet",
                "-Xdoclint:all",
                "-Werror",
                "-encoding",
                "UTF-8",
                "-d",
                output.toString(),
                "-cp",
                System.getProperty("java.class.path")));
        files.stream()
                .flatMap(file -> Stream.of("src/main/java/" + file, "src/compat/java/" + file))
                .filter(file -> Files.exists(Path.of(file)))
                .forEach(arguments::add);
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemDocumentationTool()
                .run(null, messages, messages, arguments.toArray(String[]::new));
        assertThat(exitCode).as(messages.toString(StandardCharsets.UTF_8)).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_3", "V0_4", "V0_5", "V0_6", "V0_7", "V0_8", "V0_9", "V1_0", "V1_1"})
    void supportedTypesAreCompatibleWithEarlierReleases(Release release) throws Exception {
        List<JApiClass> compared = compare(release.jar(), Release.CURRENT_JAR);

        assertThat(compared).extracting(JApiClass::getFullyQualifiedName).containsAll(listedTypes());
        assertThat(incompatibilities(compared)).isEmpty();
    }

    @Test
    void compatibilityCheckDetectsRemovedApiTypes() throws Exception {
        // In this direction, the settings that were added since 0.2 count as removed.
        assertThat(incompatibilities(compare(Release.CURRENT_JAR, Release.V0_2.jar())))
                .contains("NotifySettings$Mail");
    }

    private static List<JApiClass> compare(Path older, Path newer) throws IOException {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        // The jars lack the compile-time annotations and the optional dependencies of their libraries.
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        // A filter also matches the type's nested types.
        listedTypes().forEach(type -> options.getFilters().getIncludes().add(new JavaDocLikeClassFilter(type)));
        List<JApiClass> compared = new JarArchiveComparator(options)
                .compare(new JApiCmpArchive(older.toFile(), "older"), new JApiCmpArchive(newer.toFile(), "newer"));
        // Regardless of the access-modifier option, japicmp counts the removal of a package-private member as a break.
        for (JApiClass type : compared) {
            type.getMethods().removeIf(JavaApiIT::wasPackagePrivate);
            type.getConstructors().removeIf(JavaApiIT::wasPackagePrivate);
        }
        return compared;
    }

    private static boolean wasPackagePrivate(JApiBehavior member) {
        return member.getAccessModifier().getOldModifier().equals(Optional.of(AccessModifier.PACKAGE_PROTECTED));
    }

    /**
     * Describes the incompatible changes, or returns an empty string. Types that the manual lists as opaque need only
     * binary compatibility, except {@code node.Servers}, whose methods are internal and may change.
     */
    private static String incompatibilities(List<JApiClass> compared) throws IOException {
        List<String> opaque = opaqueTypes();
        List<JApiClass> broken = new ArrayList<>(compared);
        broken.removeIf(type -> type.getFullyQualifiedName().equals(ROOT + "node.Servers")
                && type.getNewClass().isPresent());
        broken.removeIf(type -> type.isBinaryCompatible()
                && (type.isSourceCompatible() || opaque.contains(type.getFullyQualifiedName())));
        Options report = Options.newDefault();
        report.setOutputOnlyModifications(true);
        return broken.isEmpty() ? "" : new StdoutOutputGenerator(report, broken).generate();
    }

    private static Stream<String> signatures(Class<?> type) {
        Stream<String> members = Stream.concat(
                        Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredConstructors()))
                .filter(member -> Modifier.isPublic(member.getModifiers()))
                .map(Executable::toGenericString);
        return Stream.of(
                        members,
                        Arrays.stream(type.getFields()).map(Field::toGenericString),
                        Arrays.stream(type.getGenericInterfaces()).map(Type::getTypeName),
                        Arrays.stream(type.getDeclaredClasses())
                                .filter(nested -> Modifier.isPublic(nested.getModifiers()))
                                .flatMap(JavaApiIT::signatures))
                .flatMap(signatures -> signatures);
    }

    private static List<String> listedTypes() throws IOException {
        return typesInRows("|");
    }

    private static List<String> opaqueTypes() throws IOException {
        return typesInRows("| Opaque");
    }

    private static List<String> typesInRows(String prefix) throws IOException {
        return Files.readAllLines(Path.of("docs/reference/embedding.md")).stream()
                .dropWhile(line -> !line.equals("## Supported types"))
                .filter(line -> line.startsWith(prefix))
                .flatMap(row -> CODE.matcher(row).results())
                .map(name -> ROOT + name.group(1))
                .toList();
    }
}
