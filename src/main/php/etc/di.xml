<?xml version="1.0"?>
<config xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:noNamespaceSchemaLocation="urn:magento:framework:ObjectManager/etc/config.xsd">
    <preference for="Magento\Framework\Lock\LockManagerInterface" type="IndexerCoordinator\Locks\Locks"/>
    <type name="Magento\Framework\Console\CommandListInterface">
        <arguments>
            <argument name="commands" xsi:type="array">
                <item name="indexer_lock_status" xsi:type="object">IndexerCoordinator\Locks\StatusCommand</item>
            </argument>
        </arguments>
    </type>
</config>
