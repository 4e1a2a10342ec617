import io.github.indexercoordinator.cli.CommandLines;
import java.io.File;
import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** Writes the AsciiDoc source of each command's man page into the directory given as the argument. */
final class ManPages {
    public static void main(String[] arguments) throws IOException {
        // No command is executed, so none needs its dependencies.
        CommandSpec commands = CommandLines.create(null, null, null).getCommandSpec();
        System.exit(ManPageGenerator.generateManPage(new File(arguments[0]), null, new boolean[0], true, commands));
    }
}
