<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Magento\Framework\App\Bootstrap;
use Magento\Framework\App\State;
use Magento\Framework\Filesystem;
use Magento\Framework\ObjectManager\ConfigLoaderInterface;
use Magento\ImportExport\Model\History;
use Magento\ImportExport\Model\Import;
use Magento\ImportExport\Model\Import\Source\Csv;

// Imports a CSV file. Arguments: FILE ENTITY BEHAVIOR [admin]
require 'app/bootstrap.php';

$objects = Bootstrap::create(BP, ['MAGE_RUN_CODE' => 'admin'] + $_SERVER)->getObjectManager();
$objects->get(State::class)->setAreaCode('adminhtml');
$objects->configure($objects->get(ConfigLoaderInterface::class)->load('adminhtml'));
if (($argv[4] ?? '') === 'admin') {
    // The Admin adds a history row for each upload, whereas scripts reuse the last one.
    $objects->create(History::class)->addReport(basename($argv[1]));
}
$import = $objects->create(Import::class)->setData([
    'entity' => $argv[2],
    'behavior' => $argv[3],
    Import::FIELD_NAME_VALIDATION_STRATEGY => 'validation-stop-on-errors',
    Import::FIELD_NAME_ALLOWED_ERROR_COUNT => 1,
]);
$source = new Csv($argv[1], $objects->get(Filesystem::class)->getDirectoryRead('base'));
$succeeded = $import->validateSource($source) && $import->importSource();
$import->invalidateIndex();
echo $import->getFormatedLogTrace();
exit($succeeded && !$import->getErrorAggregator()->getErrorsCount() ? 0 : 1);
