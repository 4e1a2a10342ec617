package io.github.indexercoordinator.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.host.ThisUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;

/** Debian's Postfix on loopback. It accepts mail only for {@link #RECIPIENT}, and relays nothing. */
public final class Postfix implements AutoCloseable {
    public static final String RECIPIENT = "ops@example.test";
    private static final Path MASTER = Path.of("/usr/lib/postfix/sbin/master");
    private static final String SERVICES = """
        127.0.0.1:%d inet n - n - - smtpd
        cleanup unix n - n - 0 cleanup
        qmgr unix n - n 300 1 qmgr
        rewrite unix - - n - - trivial-rewrite
        bounce unix - - n - 0 bounce
        defer unix - - n - 0 bounce
        trace unix - - n - 0 bounce
        proxymap unix - - n - - proxymap
        error unix - - n - - error
        virtual unix - n n - - virtual
        anvil unix - - n - 1 anvil
        """;
    private static final String SETTINGS = """
        compatibility_level = 3.6
        queue_directory = %1$s/queue
        data_directory = %1$s/data
        myhostname = mail.example.test
        mydestination =
        alias_maps =
        inet_interfaces = loopback-only
        inet_protocols = ipv4
        smtpd_peername_lookup = no
        default_transport = error
        relay_transport = error
        virtual_mailbox_domains = example.test
        virtual_mailbox_base = %1$s/mail
        virtual_mailbox_maps = inline:{ %2$s=ops }
        virtual_uid_maps = static:65534
        virtual_gid_maps = static:65534
        """;

    private final int port = Ports.free();
    private final Path mailbox;
    private final Process master;

    /**
     * Starts Postfix in the given folder, which must be accessible to other users. Skips the test if Postfix is not
     * installed or the user is not root.
     */
    public Postfix(Path folder) throws Exception {
        assumeTrue(Files.exists(MASTER), "postfix is not installed");
        assumeTrue(ThisUser.isRoot(), "only root can start Postfix");
        Path settings = Files.createDirectory(folder.resolve("etc"));
        Files.createDirectory(folder.resolve("queue"));
        Files.setPosixFilePermissions(
                Files.createDirectory(folder.resolve("mail")), PosixFilePermissions.fromString("rwxrwxrwx"));
        mailbox = folder.resolve("mail/ops");
        Files.writeString(settings.resolve("main.cf"), SETTINGS.formatted(folder, RECIPIENT));
        Files.writeString(settings.resolve("master.cf"), SERVICES.formatted(port));
        if (new ProcessBuilder("/usr/sbin/postfix", "-c", settings.toString(), "check")
                        .inheritIO()
                        .start()
                        .waitFor()
                != 0) {
            throw new AssertionError("postfix could not create its queue");
        }
        master = new ProcessBuilder(MASTER.toString(), "-c", settings.toString()).start();
        Eventually.eventually("Postfix listens", () -> Ports.isListening(port));
    }

    public String uri() {
        return "smtp://127.0.0.1:" + port;
    }

    /** All delivered mails, with the line breaks of quoted-printable removed. */
    public String mails() throws IOException {
        return Files.exists(mailbox)
                ? Files.readString(mailbox).replace("=\n", "").replace("=3D", "=")
                : "";
    }

    /** Stops the master process, which stops its own children. */
    @Override
    public void close() {
        master.destroy();
        master.onExit().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
