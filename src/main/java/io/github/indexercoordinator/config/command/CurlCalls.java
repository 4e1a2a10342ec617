package io.github.indexercoordinator.config.command;

import io.github.indexercoordinator.config.command.ShellScanner.Kind;
import io.github.indexercoordinator.config.command.ShellScanner.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds a {@code curl} call that does a command's main work, but exits 0 on an HTTP error. Calls that only send a ping
 * or an alert are ignored.
 */
public final class CurlCalls {
    /** The address of a service that expects a ping for each run. */
    public static final Pattern MONITORING_URL =
            Pattern.compile("https?://.*(\\b(ping|hc)\\b|healthchecks|heartbeat|cronitor|nosnch|uptime|/api/push/)");

    private static final Pattern BEFORE_PROGRAM = Pattern.compile("(?s)\\w+=.*|if|elif|then|else|while|until|do|[!{]");
    private static final Pattern LOOKUP = Pattern.compile("^(command -[vV]|type|hash) ");
    private static final Pattern PREPARATION = Pattern.compile("cd|test|\\[+|sleep|export|set|umask|ulimit|mkdir|echo"
            + "|printf|date|cat|logger|pgrep|pidof|which|source|[.:}]|true|exit|fi|for|done|");
    private static final Pattern CURL = Pattern.compile("([^:\\s]*/)?curl|\\$\\{?CURL(_BIN)?}?");
    private static final Pattern ADDRESS = Pattern.compile("[.:/$]|localhost");

    /** Short options without a value, after which the same word can have more options. */
    private static final String FLAGS = "-[0-46#aBfgGiIjJklLMnNOpqRsSvVZ]*";

    private static final Pattern TAKES_VALUE = Pattern.compile(FLAGS + "[AbcCdDeEFHmoPQrtTuUwxXyYz]");

    /**
     * Arguments that make the warning unnecessary: {@code --fail} or {@code --no-fail}, a config file or variable that
     * may contain {@code --fail}, {@code --version}, or a protocol whose errors curl always reports.
     */
    private static final Pattern NEEDS_NO_ADVICE = Pattern.compile("(?s)" + FLAGS + "[fKV].*"
            + "|--(fail|fail-with-body|no-fail|config|version)|\\$\\{?\\w*(OPTS|OPTIONS|ARGS|FLAGS)}?"
            + "|(s?ftps?|scp|file|(smtp|imap|pop3|smb)s?)://.*");

    private static final Pattern TRANSFERS_FILE = Pattern.compile(" (" + FLAGS + "[TO]|--upload-file|--remote-name"
            + "|(-F|--form) \\w+=@|(" + FLAGS + "o|--output ) ?+(?!/dev/|-|\\S*\\.log\\b))");
    private static final Pattern CHECKS_RESPONSE =
            Pattern.compile("(\\S*/)?([ef]?grep(?!.* -\\w*v)|jq.* (-\\w*e\\w*|--exit-status))( .*)?");
    private static final int MAX_DEPTH = 5;

    private CurlCalls() {}

    /** One program and its arguments in a shell line. */
    private record Call(List<String> words, boolean readsPipe) {
        String program() {
            return words.stream().findFirst().map(CommandWarnings::program).orElse("");
        }

        /** The arguments of curl. Empty unless this call runs curl, directly or through a wrapper. */
        List<String> curlArguments() {
            List<String> arguments = words.stream()
                    .dropWhile(CURL.asMatchPredicate().negate())
                    .skip(1)
                    .toList();
            boolean direct = arguments.size() == words.size() - 1;
            boolean wrapped = ShellLine.RUNS_PROGRAM.matcher(program()).matches()
                    && arguments.stream().anyMatch(ADDRESS.asPredicate());
            return direct || wrapped ? arguments : List.of();
        }

        boolean isPreparation() {
            return PREPARATION.matcher(program()).matches() || has(LOOKUP) || words.equals(List.of("exec"));
        }

        boolean has(Pattern pattern) {
            return pattern.matcher(String.join(" ", words)).find();
        }
    }

    /**
     * A warning that explains how to make the command fail on an HTTP error. It quotes no argument, because URLs often
     * contain keys.
     */
    public static Optional<String> warning(List<String> command) {
        List<Call> calls = new ArrayList<>();
        add(calls, new Call(command, /* readsPipe= */ false), 0);
        boolean afterWork = false;
        for (int at = 0; at < calls.size(); at++) {
            Call call = calls.get(at);
            List<Call> later = calls.subList(at + 1, calls.size());
            if (call.isPreparation() || (calls.size() > 1 && isPing(call, later))) {
                continue;
            }
            boolean isWork = !afterWork || call.has(TRANSFERS_FILE);
            if (isWork && ignoresErrors(call.curlArguments()) && !checksResponse(later)) {
                return Optional.of("curl exits 0 on an HTTP error or a redirect, so the run would succeed;"
                        + " write curl -fsSL" + CommandWarnings.GUIDE);
            }
            afterWork = true;
        }
        return Optional.empty();
    }

    private static boolean isPing(Call call, List<Call> later) {
        List<String> arguments = call.curlArguments();
        boolean workFollows = later.stream().dropWhile(Call::readsPipe).anyMatch(next -> !next.isPreparation());
        boolean announcesWork = workFollows && arguments.stream().anyMatch(word -> word.endsWith("/start"));
        return announcesWork || arguments.stream().anyMatch(MONITORING_URL.asPredicate());
    }

    private static boolean ignoresErrors(List<String> arguments) {
        boolean isValue = false;
        for (String word : arguments) {
            if (!isValue && NEEDS_NO_ADVICE.matcher(word).matches()) {
                return false;
            }
            isValue = !isValue && TAKES_VALUE.matcher(word).matches();
        }
        return !arguments.isEmpty();
    }

    private static boolean checksResponse(List<Call> later) {
        return later.stream()
                .takeWhile(Call::readsPipe)
                .map(call -> String.join(" ", call.words()))
                .anyMatch(CHECKS_RESPONSE.asMatchPredicate());
    }

    /** Adds a call, or the calls of the line that it passes to a shell. */
    private static void add(List<Call> calls, Call written, int depth) {
        Call call = new Call(
                written.words().stream()
                        .dropWhile(BEFORE_PROGRAM.asMatchPredicate())
                        .toList(),
                written.readsPipe());
        Optional<String> line = innerLine(call);
        if (line.isPresent() && depth < MAX_DEPTH) {
            split(line.get()).forEach(inner -> add(calls, inner, depth + 1));
        } else {
            calls.add(call);
        }
    }

    private static Optional<String> innerLine(Call call) {
        Optional<String> line = ShellLine.in(call.words());
        if (line.isEmpty()
                && call.program().matches("su|runuser|flock|ssh")
                && call.curlArguments().isEmpty()) {
            return call.words().stream().filter(word -> word.contains("curl ")).findFirst();
        }
        return line;
    }

    private static List<Call> split(String line) {
        List<Call> calls = new ArrayList<>();
        List<String> words = new ArrayList<>();
        boolean readsPipe = false;
        for (Token token : ShellScanner.scan(ShellLine.withQuotedAmpersands(line) + "\n")) {
            if (token.isWord()) {
                words.add(token.unquoted());
            } else if (token.kind() == Kind.OPERATOR && !words.isEmpty()) {
                calls.add(new Call(List.copyOf(words), readsPipe));
                words.clear();
                readsPipe = token.is("|", "|&");
            }
        }
        return calls;
    }
}
