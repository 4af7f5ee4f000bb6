namespace Wetware.Cli.Crawling;

/// <summary>How a user continues an output of results after its command has failed.</summary>
internal enum Resumption
{
    /// <summary>The output cannot be continued. A file of <c>ww crawl --out</c> is written whole or not at all.</summary>
    None,

    /// <summary>Each result was printed as it arrived, so <c>ww results --from</c> prints the rest.</summary>
    FromOffset,

    /// <summary>The export records its own progress, so the same command continues it.</summary>
    SameCommand,
}
