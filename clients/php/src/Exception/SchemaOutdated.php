<?php

declare(strict_types=1);

namespace Postrider\Exception;

/** The database lacks a table or function that the call needs. */
final class SchemaOutdated extends \PDOException
{
    public function __construct(\PDOException $cause)
    {
        parent::__construct("Run `postrider migrate`, and check the prefix. {$cause->getMessage()}", 0, $cause);
        [$this->code, $this->errorInfo] = [$cause->getCode(), $cause->errorInfo];
    }
}
