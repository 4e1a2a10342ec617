<?php
declare(strict_types=1);

namespace IndexerCoordinator\Locks;

use Symfony\Component\Console\Command\Command;
use Symfony\Component\Console\Input\InputInterface;
use Symfony\Component\Console\Output\OutputInterface;

/** bin/magento indexer-lock:status: who holds what, on which server, for how long. */
class StatusCommand extends Command
{
    public function __construct(private Door $door, private Settings $settings)
    {
        parent::__construct('indexer-lock:status');
    }

    protected function configure(): void
    {
        $this->setDescription('Shows running indexers and lock holders on all servers');
    }

    protected function execute(InputInterface $input, OutputInterface $output): int
    {
        $page = $this->door->page();
        $output->writeln(
            $page ?? 'Cannot reach the indexer-coordinator node at ' . $this->settings->socket()
                . '. Check that it is running and that this user may connect (door.socket, door.group).',
            OutputInterface::OUTPUT_RAW
        );
        return $page === null ? Command::FAILURE : Command::SUCCESS;
    }
}
