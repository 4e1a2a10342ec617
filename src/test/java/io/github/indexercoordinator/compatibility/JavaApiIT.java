package io.github.indexercoordinator.compatibility;

import static java.util.Objects.requireNonNull;
import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.JavaDocLikeClassFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiParameter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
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

/** Checks the types that docs/reference/embedding.md declares as the Java API. */
@Tag("slow")
final class JavaApiIT {
    private static final String ROOT = "io.github.indexercoordinator.";
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern JAVADOC_INCLUDE = Pattern.compile("<include>\\*\\*/(indexercoordinator/.*)</include>");
    private static final Pattern TOP_LEVEL_TYPE = Pattern.compile(Pattern.quote(ROOT) + "([a-z]+\\.)*[A-Z]\\w*");

    /** @param members the table's text: "All", or signatures such as {@code `load(Path)`} */
    private record SupportedType(String name, String members) {
        boolean isWhole() {
            return members.equals("All");
        }

        boolean isOpaque() {
            return members.startsWith("None");
        }

        boolean supports(String member, Stream<String> parameterTypes) {
            String signature = member + parameterTypes.collect(joining(", ", "(", ")"));
            return isWhole() || members.contains('`' + signature.replaceAll("\\w+[.$]", "") + '`');
        }

        boolean supports(Executable member) {
            return Modifier.isPublic(member.getModifiers())
                    && supports(
                            member.getName(),
                            Arrays.stream(member.getParameterTypes()).map(Class::getName));
        }

        boolean supports(JApiBehavior member) {
            // Regardless of its options, japicmp counts the removal of a package-private member as a break.
            return !member.getAccessModifier().getOldModifier().equals(Optional.of(AccessModifier.PACKAGE_PROTECTED))
                    && supports(
                            member.getName(), member.getParameters().stream().map(JApiParameter::getType));
        }
    }

    @Test
    void listedMembersExistAndTheirSignaturesNameOnlyListedTypes() throws Exception {
        Set<String> named = new TreeSet<>();
        for (SupportedType type : supportedTypes()) {
            List<Executable> members = members(Class.forName(type.name()), type).toList();
            if (!type.isWhole()) {
                assertThat(members)
                        .as(type.toString())
                        .hasSameSizeAs(CODE.matcher(type.members()).results().toList());
            }
            members.stream()
                    .flatMap(member ->
                            TOP_LEVEL_TYPE.matcher(member.toGenericString()).results())
                    .map(MatchResult::group)
                    .forEach(named::add);
        }
        assertThat(named)
                .contains(ROOT + "config.Configuration")
                .isSubsetOf(supportedTypes().stream().map(SupportedType::name).toList());
    }

    @Test
    void javadocCoversTheSupportedTypesAndPassesDoclint(@TempDir Path output) throws Exception {
        List<String> files = supportedTypes().stream()
                .filter(not(SupportedType::isOpaque))
                .map(type -> type.name().replace('.', '/') + ".java")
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
        files.forEach(file -> arguments.add("src/main/java/" + file));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemDocumentationTool()
                .run(null, messages, messages, arguments.toArray(String[]::new));
        assertThat(exitCode).as(messages.toString(StandardCharsets.UTF_8)).isZero();
    }

    @Test
    void supportedMembersAreCompatibleWithTheLastRelease() throws Exception {
        assertThat(incompatibilities(supportedTypes())).isEmpty();
    }

    @Test
    void compatibilityCheckDetectsARemovedMember() throws Exception {
        SupportedType internal = new SupportedType(ROOT + "config.IndexerSettings", "`withPolicy(JobPolicy)`");

        assertThat(incompatibilities(List.of(internal))).contains("withPolicy");
    }

    /** Describes the incompatible changes since the last release, or returns an empty string. */
    private static String incompatibilities(List<SupportedType> types) throws Exception {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        // The jars lack the compile-time annotations and the optional dependencies of their libraries.
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        // A filter also matches the type's nested types.
        types.forEach(type -> options.getFilters().getIncludes().add(new JavaDocLikeClassFilter(type.name())));
        List<JApiClass> compared = new JarArchiveComparator(options)
                .compare(
                        new JApiCmpArchive(Release.LAST.jar().toFile(), "released"),
                        new JApiCmpArchive(Release.CURRENT_JAR.toFile(), "current"));
        Map<String, SupportedType> byName = types.stream().collect(toMap(SupportedType::name, type -> type));
        assertThat(compared).extracting(JApiClass::getFullyQualifiedName).containsAll(byName.keySet());

        List<JApiClass> broken = new ArrayList<>();
        for (JApiClass found : compared) {
            SupportedType type =
                    requireNonNull(byName.get(found.getFullyQualifiedName().replaceFirst("\\$.*", "")));
            if (type.isWhole() || type.name().equals(found.getFullyQualifiedName())) {
                found.getMethods().removeIf(method -> !type.supports(method));
                found.getConstructors().removeIf(constructor -> !type.supports(constructor));
                found.getFields().removeIf(field -> !type.isWhole());
                if (!found.isBinaryCompatible() || !found.isSourceCompatible()) {
                    broken.add(found);
                }
            }
        }
        Options report = Options.newDefault();
        report.setOutputOnlyModifications(true);
        return broken.isEmpty() ? "" : new StdoutOutputGenerator(report, broken).generate();
    }

    private static Stream<Executable> members(Class<?> declaring, SupportedType type) {
        Stream<Executable> own = Stream.concat(
                Arrays.stream(declaring.getDeclaredMethods()), Arrays.stream(declaring.getDeclaredConstructors()));
        Stream<Executable> ofNestedTypes = Arrays.stream(declaring.getDeclaredClasses())
                .filter(nested -> type.isWhole() && Modifier.isPublic(nested.getModifiers()))
                .flatMap(nested -> members(nested, type));
        return Stream.concat(own.filter(type::supports), ofNestedTypes);
    }

    private static List<SupportedType> supportedTypes() throws IOException {
        return Files.readAllLines(Path.of("docs/reference/embedding.md")).stream()
                .dropWhile(line -> !line.equals("## Supported types"))
                .filter(line -> line.startsWith("| `"))
                .map(row -> row.split("\\|", -1))
                .flatMap(cells -> CODE.matcher(cells[1])
                        .results()
                        .map(name -> new SupportedType(ROOT + name.group(1), cells[2].strip())))
                .toList();
    }
}
