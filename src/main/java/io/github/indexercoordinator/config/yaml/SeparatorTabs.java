package io.github.indexercoordinator.config.yaml;

import java.util.BitSet;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Scanner;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.ScalarToken;

/**
 * Replaces the tabs between YAML tokens with spaces. YAML allows tabs everywhere except as indentation, but SnakeYAML
 * rejects them between tokens.
 */
final class SeparatorTabs {
    private SeparatorTabs() {}

    /** Replaces the tabs between tokens with spaces, in linear time. Tabs in values and in indentation are kept. */
    static String replace(String text) {
        if (text.indexOf('\t') < 0) {
            return text;
        }
        int[] characters = text.codePoints().toArray();
        BitSet separators = outsideIndentation(characters);
        // A copy without tabs has the same tokens at the same positions, and so shows which tabs are part of a value.
        Scanner scanner = new ScannerImpl(new StreamReader(withSpaces(characters, separators)), new LoaderOptions());
        try {
            while (scanner.checkToken()) {
                if (scanner.getToken() instanceof ScalarToken value) {
                    keepTabsIn(value, characters, separators);
                }
            }
        } catch (YAMLException | NumberFormatException reportedByTheParser) {
            return withSpaces(characters, separators);
        }
        return withSpaces(characters, separators);
    }

    /**
     * The positions of the tabs that are not indentation. A line that is blank or only a comment has no indentation.
     */
    private static BitSet outsideIndentation(int[] text) {
        BitSet tabs = new BitSet();
        int lineStart = 0;
        boolean indentation = true;
        for (int at = 0; at < text.length; at++) {
            if (text[at] == '\t') {
                tabs.set(at);
            } else if (text[at] == '\n' || text[at] == '\r') {
                lineStart = at + 1;
                indentation = true;
            } else if (indentation && text[at] != ' ') {
                indentation = false;
                tabs.clear(lineStart, text[at] == '#' ? lineStart : at);
            }
        }
        return tabs;
    }

    /**
     * Removes the tabs inside this value from {@code separators}. A block's value starts on the line after its header,
     * and a tab in its first column cannot be part of it.
     */
    private static void keepTabsIn(ScalarToken value, int[] text, BitSet separators) {
        boolean block = value.getStyle() == ScalarStyle.LITERAL || value.getStyle() == ScalarStyle.FOLDED;
        boolean inValue = !block;
        for (int at = value.getStartMark().getIndex(); at < value.getEndMark().getIndex(); at++) {
            if (block && at > 0 && text[at - 1] == '\n') {
                inValue = text[at] != '\t';
            }
            if (inValue) {
                separators.clear(at);
            }
        }
    }

    private static String withSpaces(int[] text, BitSet positions) {
        int[] copy = text.clone();
        positions.stream().forEach(at -> copy[at] = ' ');
        return new String(copy, 0, copy.length);
    }
}
