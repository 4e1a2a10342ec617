package io.github.indexercoordinator.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.event.AbstractSchedulerListener;
import com.github.kagkarlsson.scheduler.jdbc.MySQL8JdbcCustomization;
import com.github.kagkarlsson.scheduler.task.ExecutionComplete;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import org.quartz.DisallowConcurrentExecution;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobDetail;
import org.quartz.JobExecutionContext;
import org.quartz.JobKey;
import org.quartz.SchedulerException;
import org.quartz.Trigger.CompletedExecutionInstruction;
import org.quartz.impl.DefaultThreadExecutor;
import org.quartz.impl.DirectSchedulerFactory;
import org.quartz.impl.jdbcjobstore.JobStoreTX;
import org.quartz.simpl.SimpleThreadPool;
import org.quartz.spi.OperableTrigger;
import org.quartz.utils.ConnectionProvider;
import org.quartz.utils.DBConnectionManager;

/**
 * Starts db-scheduler or Quartz with ten threads, and returns a function that triggers a job. The first JVM creates the
 * tables.
 */
final class JdbcPeers {
    private static final int THREADS = 10;
    private static final String TASKS_TABLE = """
            CREATE TABLE scheduled_tasks (
              task_name VARCHAR(100), task_instance VARCHAR(100), task_data BLOB, execution_time TIMESTAMP(6) NOT NULL,
              picked BOOLEAN, picked_by VARCHAR(50), last_success TIMESTAMP(6) NULL, last_failure TIMESTAMP(6) NULL,
              consecutive_failures INT, last_heartbeat TIMESTAMP(6) NULL, version BIGINT, priority SMALLINT,
              PRIMARY KEY (task_name, task_instance), INDEX (execution_time), INDEX (last_heartbeat))""";

    private final PeerProcess peer;
    private final int number;
    private final HikariDataSource pool = new HikariDataSource();

    JdbcPeers(PeerProcess peer, int number, int port) {
        this.peer = peer;
        this.number = number;
        pool.setJdbcUrl("jdbc:mariadb://127.0.0.1:" + port + "/peers?user=test&allowMultiQueries=true");
        pool.setMaximumPoolSize(THREADS + 3);
    }

    private void createTables(String sql) throws SQLException {
        if (number == 0) {
            try (Connection connection = pool.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }
    }

    Consumer<String> dbScheduler(PeerProcess.Kind kind) throws SQLException {
        if (kind == PeerProcess.Kind.LOCK_AND_FETCH) {
            pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED"); // Gap locks would cause deadlocks.
        }
        createTables(TASKS_TABLE);
        var task = Tasks.oneTime("task").execute((instance, context) -> peer.work());
        var builder = Scheduler.create(pool, task)
                .threads(THREADS)
                .enableImmediateExecution()
                .alwaysPersistTimestampInUTC()
                .addSchedulerListener(new AbstractSchedulerListener() {
                    @Override
                    public void onExecutionComplete(ExecutionComplete end) {
                        peer.ended(end.getExecution().getId());
                    }
                });
        // Only db-scheduler's MySQL dialect offers lock-and-fetch. MariaDB understands that SQL since 10.6.
        Scheduler scheduler = (kind == PeerProcess.Kind.FETCH
                        ? builder
                        : builder.pollUsingLockAndFetch(1, 4).jdbcCustomization(new MySQL8JdbcCustomization(true)))
                .build();
        scheduler.start();
        return job -> scheduler.scheduleIfNotExists(task.instance(job), Instant.now());
    }

    @DisallowConcurrentExecution
    private record QuartzJob(PeerProcess peer) implements Job {
        @Override
        public void execute(JobExecutionContext context) {
            peer.work();
        }
    }

    Consumer<String> quartz() throws IOException, SQLException, SchedulerException {
        try (InputStream schema = requireNonNull(JobStoreTX.class.getResourceAsStream("tables_mysql_innodb.sql"))) {
            createTables(new String(schema.readAllBytes(), UTF_8).strip());
        }
        DirectSchedulerFactory factory = DirectSchedulerFactory.getInstance();
        factory.createScheduler(
                "peers",
                "node" + number,
                new SimpleThreadPool(THREADS, Thread.NORM_PRIORITY),
                new DefaultThreadExecutor(),
                quartzStore(),
                Map.of(),
                null,
                0,
                -1,
                -1,
                false,
                null,
                /* maxBatchSize= */ THREADS,
                0);
        var scheduler = factory.getScheduler("peers");
        scheduler.setJobFactory((bundle, owner) -> new QuartzJob(peer));
        for (String job : PeerProcess.JOBS) {
            scheduler.addJob(
                    JobBuilder.newJob(QuartzJob.class)
                            .withIdentity(job)
                            .storeDurably()
                            .requestRecovery()
                            .build(),
                    /* replace= */ true);
        }
        scheduler.start();
        return job -> {
            try {
                scheduler.triggerJob(JobKey.jobKey(job));
            } catch (SchedulerException e) {
                throw new IllegalStateException(e);
            }
        };
    }

    @SuppressWarnings("unchecked") // JobStoreTX overrides a generic method with a raw type.
    private JobStoreTX quartzStore() {
        DBConnectionManager.getInstance().addConnectionProvider("pool", new ConnectionProvider() {
            @Override
            public Connection getConnection() throws SQLException {
                return pool.getConnection();
            }

            @Override
            public void initialize() {}

            @Override
            public void shutdown() {}
        });
        // A listener would be too early, because Quartz calls its listeners before it stores the end of a run.
        JobStoreTX store = new JobStoreTX() {
            @Override
            public void triggeredJobComplete(
                    OperableTrigger trigger, JobDetail job, CompletedExecutionInstruction next) {
                super.triggeredJobComplete(trigger, job, next);
                peer.ended(job.getKey().getName());
            }
        };
        store.setDataSource("pool");
        store.setIsClustered(true);
        store.setAcquireTriggersWithinLock(true);
        return store;
    }
}
