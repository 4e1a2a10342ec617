package io.github.indexercoordinator.cli;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Makes an option with an optional value accept that value only after {@code =}. In {@code --wait catalog}, the second
 * word is therefore a job and not a duration.
 */
final class AttachedValue implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's signature
    public boolean preprocess(Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
        if (!"=".equals(info.get("separator"))) {
            arguments.push(option.isOption() ? ((picocli.CommandLine.Model.OptionSpec) option).fallbackValue() : "");
        }
        return false;
    }
}
