<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use Closure;

/** An object whose methods are given as named arguments: a closure, or a value to return. */
final class Stub implements AnyInterface
{
    /** @var array<string, mixed> */
    private array $methods;
    /** @var list<object> the shared objects, if this is the object manager */
    public array $_sharedInstances = []; // phpcs:ignore PSR2.Classes.PropertyDeclaration.Underscore -- Magento's name

    public function __construct(mixed ...$methods)
    {
        $this->methods = $methods;
    }

    /** @param list<mixed> $arguments */
    public function __call(string $name, array $arguments): mixed
    {
        $method = $this->methods[$name];
        return $method instanceof Closure ? $method(...$arguments) : $method;
    }
}
