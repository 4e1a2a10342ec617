package io.github.indexercoordinator.config;

import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/**
 * Writes YAML for people to read. It also escapes the characters that {@link PrintableText} does, some of which
 * SnakeYAML would print, such as a text direction override. The values stay the same. Not thread-safe.
 */
public final class PrintableYaml {
    private final Yaml yaml;

    public PrintableYaml() {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        options.setDereferenceAliases(true);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        yaml = new Yaml(new QuotingRepresenter(options), options);
    }

    public String dump(Object value) {
        return escaped(yaml.dump(value));
    }

    /** Escapes unprintable characters as in YAML's double quotes. Tabs and line feeds are kept. */
    private static String escaped(String text) {
        return PrintableText.escaped(text, character -> {
            if (character == '\n' || character == '\t') {
                return Character.toString(character);
            }
            return character > 0xffff ? "\\U%08x".formatted(character) : "\\u%04x".formatted(character);
        });
    }

    /** Puts text that needs an escape in double quotes, because no other style has escapes. */
    private static final class QuotingRepresenter extends Representer {
        QuotingRepresenter(DumperOptions options) {
            super(options);
        }

        @Override
        protected Node representScalar(Tag tag, String value, ScalarStyle style) {
            return super.representScalar(tag, value, escaped(value).equals(value) ? style : ScalarStyle.DOUBLE_QUOTED);
        }
    }
}
