<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

/** Repeats a comparison in turns, because the speed of a machine can change by half within an hour. */
final class Rounds
{
    public readonly int $count;
    /** @var array<string, array<string, list<float>>> by side and figure, in the order of the rounds */
    private array $samples = [];

    public function __construct()
    {
        $this->count = Options::number('ROUNDS', 1);
    }

    /**
     * @param list<string> $sides
     * @return list<string> reversed in every second round, so that no side is always first
     */
    public static function order(array $sides, int $round): array
    {
        if ($round % 2 === 0) {
            return array_reverse($sides);
        }
        return $sides;
    }

    /** @param array<string, int|float> $figures by name */
    public function add(string $side, array $figures): void
    {
        foreach ($figures as $name => $value) {
            $this->samples[$side][$name][] = (float) $value;
        }
    }

    /** Prints each figure, and its ratio to cron's in the same round. */
    public function printSummary(string $title): void
    {
        echo "$title: ", $this->count === 1 ? 'one sample' : "median and range of $this->count rounds", "\n";
        foreach ($this->samples as $side => $figures) {
            echo "  $side\n";
            foreach ($figures as $name => $values) {
                $cron = $this->samples['cron'][$name] ?? [0];
                printf('    %-34s %s', $name, self::spread($values, '%.1f'));
                if ($side !== 'cron' && min($cron) > 0) {
                    $ratios = array_map(fn (float $own, float $crons): float => $own / $crons, $values, $cron);
                    echo ', ', self::spread($ratios, '%.2f'), " times cron's";
                }
                echo "\n";
            }
        }
    }

    /** @param non-empty-list<float> $values */
    public static function median(array $values): float
    {
        sort($values);
        return ($values[intdiv(count($values) - 1, 2)] + $values[intdiv(count($values), 2)]) / 2;
    }

    /** @param non-empty-list<float> $values */
    private static function spread(array $values, string $format): string
    {
        if (count($values) === 1) {
            return sprintf($format, $values[0]);
        }
        return sprintf("$format ($format to $format)", self::median($values), min($values), max($values));
    }
}
