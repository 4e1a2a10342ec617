package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.command.ShellScanner;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.ArrayList;
import java.util.List;

/** Groups a script's tokens into the parts that decide which shell owns a background process. */
final class ScriptParts {
    private final List<Token> tokens;
    private final List<Part> parts = new ArrayList<>();
    private final List<Token> command = new ArrayList<>();
    private int at;

    enum Kind {
        COMMAND,
        SUBSHELL,
        FUNCTION,
        AMPERSAND
    }

    /** One part, with its contents. Only a function has a name. */
    record Part(Kind kind, String name, List<Token> tokens) {}

    private ScriptParts(List<Token> tokens) {
        this.tokens = tokens;
    }

    static List<Part> of(List<Token> tokens) {
        ScriptParts script = new ScriptParts(tokens.stream()
                .filter(token -> token.kind() != ShellScanner.Kind.COMMENT)
                .toList());
        for (; script.at < script.tokens.size(); script.at++) {
            script.next();
        }
        script.endCommand();
        return script.parts;
    }

    private void next() {
        Token token = tokens.get(at);
        if (startsFunction()) {
            readFunction();
        } else if (token.is("[[")) {
            at = closing("[[", "]]");
        } else if (token.is("(")) {
            readParentheses();
        } else if (token.is(")")) {
            command.clear(); // The preceding words were a case pattern, not a command.
        } else if (token.is("&") && !is(at - 1, ";", ";;")) {
            endCommand();
            parts.add(new Part(Kind.AMPERSAND, "", List.of()));
        } else if (token.kind() == ShellScanner.Kind.OPERATOR || token.is("{")) {
            endCommand();
        } else {
            command.add(token);
        }
    }

    private void endCommand() {
        if (!command.isEmpty()) {
            parts.add(new Part(Kind.COMMAND, "", List.copyOf(command)));
            command.clear();
        }
    }

    private boolean startsFunction() {
        boolean afterKeyword = command.size() == 1 && is(at - 1, "function");
        return afterKeyword || (is(at + 1, "(") && is(at + 2, ")"));
    }

    private void readFunction() {
        command.clear();
        String name = tokens.get(at).text();
        at += is(at + 2, ")") ? 3 : 1;
        while (is(at, "\n")) {
            at++;
        }
        int start = at;
        if (is(start, "{", "(")) {
            at = is(start, "{") ? closing("{", "}") : closing("(", ")");
            parts.add(new Part(Kind.FUNCTION, name, tokens.subList(start, at)));
        }
    }

    private void readParentheses() {
        endCommand();
        int start = at;
        at = closing("(", ")");
        boolean doubled = is(start + 1, "(")
                && tokens.get(start).end() == tokens.get(start + 1).start();
        boolean arithmetic = doubled && is(at - 1, ")");
        if (!arithmetic) {
            parts.add(new Part(Kind.SUBSHELL, "", tokens.subList(start + 1, at)));
        }
    }

    /** The position of the token that closes the current one, or else the end. */
    private int closing(String opener, String closer) {
        int open = 0;
        int cases = 0; // Open case statements, whose patterns have unbalanced parentheses.
        for (int index = at; index < tokens.size(); index++) {
            if (is(index, "case") && is(index + 2, "in")) {
                cases++;
            } else if (cases > 0) {
                cases -= is(index, "esac") ? 1 : 0;
            } else if (is(index, opener)) {
                open++;
            } else if (is(index, closer) && --open == 0) {
                return index;
            }
        }
        return tokens.size();
    }

    private boolean is(int index, String... texts) {
        return index >= 0 && index < tokens.size() && tokens.get(index).is(texts);
    }
}
