<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/** The version of a view, which is read from the database only on request. */
final class ViewState implements AnyInterface
{
    private int $version;

    public function __construct(private Storage $storage, private string $view)
    {
    }

    public function loadByView(string $view): self
    {
        $sql = 'SELECT version_id FROM m2_mview_state WHERE view_id = ?';
        return $this->setVersionId((int) $this->storage->query($sql, [$view])[0]);
    }

    public function getVersionId(): int
    {
        return $this->version;
    }

    public function setVersionId(int $version): self
    {
        $this->version = $version;
        return $this;
    }

    public function save(): self
    {
        $this->storage->query("UPDATE m2_mview_state SET version_id = $this->version, updated = UTC_TIMESTAMP()
            WHERE view_id = '$this->view'");
        return $this;
    }
}
