<?xml version="1.0"?>
<config xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
        xsi:noNamespaceSchemaLocation="urn:magento:module:Magento_Cron:etc/crontab.xsd">
    <group id="index">
        <job name="probe_job" instance="IndexerCoordinator\Probe\Job" method="execute">
            <config_path>probe/job/schedule</config_path>
        </job>
    </group>
</config>
