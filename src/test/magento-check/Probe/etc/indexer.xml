<?xml version="1.0"?>
<config xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
        xsi:noNamespaceSchemaLocation="urn:magento:framework:Indexer/etc/indexer.xsd">
    <indexer id="probe_feed" view_id="probe_feed_view" class="IndexerCoordinator\Probe\Feed">
        <title>Probe Feed</title>
        <description>Records the environment in which it runs</description>
    </indexer>
</config>
