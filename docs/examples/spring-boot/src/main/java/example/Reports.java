package example;

import jakarta.annotation.PreDestroy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Service;

/** Stands for a bean with resources, such as a database connection. */
@Service
class Reports {
    private static final Logger LOG = LoggerFactory.getLogger(Reports.class);

    void write() throws InterruptedException {
        LOG.info("writing the report");
        Thread.sleep(3000); // A timeout, a cancellation or a lost lease interrupts this.
        LOG.info("the report is written");
    }

    @PreDestroy
    void close() {
        LOG.info("closing the reports");
    }
}
