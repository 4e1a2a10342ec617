<?xml version="1.0"?>
<config xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
        xsi:noNamespaceSchemaLocation="urn:magento:framework:ObjectManager/etc/config.xsd">
    <type name="Magento\Framework\Mview\ActionInterface">
        <plugin name="probe_faults" type="IndexerCoordinator\Probe\Faults"/>
        <plugin name="probe_counts" type="IndexerCoordinator\Probe\Counts"/>
        <plugin name="probe_visits" type="IndexerCoordinator\Probe\Visits"/>
    </type>
    <type name="Magento\CatalogRule\Model\Indexer\ReindexRuleGroupWebsite">
        <plugin name="probe_counts" type="IndexerCoordinator\Probe\Counts"/>
    </type>
    <type name="Magento\Framework\Mview\Processor">
        <plugin name="probe_processor" type="IndexerCoordinator\Probe\ProcessorPlugin" sortOrder="-1"/>
    </type>
    <type name="Magento\CatalogImportExport\Model\Import\Product\Option">
        <plugin name="probe_import_faults" type="IndexerCoordinator\Probe\ImportFaults"/>
    </type>
    <type name="Magento\Framework\Indexer\ActionInterface">
        <plugin name="probe_visits" type="IndexerCoordinator\Probe\Visits"/>
        <plugin name="probe_rebuilds" type="IndexerCoordinator\Probe\Rebuilds"/>
    </type>
    <type name="Magento\Indexer\Model\Indexer\State">
        <plugin name="probe_rebuilds" type="IndexerCoordinator\Probe\Rebuilds"/>
    </type>
    <type name="Magento\Indexer\Model\ProcessManager">
        <plugin name="probe_rebuilds" type="IndexerCoordinator\Probe\Rebuilds"/>
    </type>
    <type name="Magento\Catalog\Model\ResourceModel\Indexer\ActiveTableSwitcher">
        <plugin name="probe_rebuilds" type="IndexerCoordinator\Probe\Rebuilds"/>
    </type>
</config>
