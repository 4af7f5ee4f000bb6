namespace Wetware.Cli.Crawling;

/// <summary>
/// Why a URL is on the list of missing ones. <see cref="Outage"/> and all later members mean that the URL is lost: it counts against the
/// completeness of the output.
/// </summary>
internal enum MissingKind
{
    /// <summary>It needs no row: it only leads to other pages.</summary>
    Skipped,

    /// <summary>The site has given a final answer such as 404, or a rule of the user excludes it.</summary>
    Answered,

    /// <summary>It has a row without any value.</summary>
    Empty,

    /// <summary>It has a failure that is usually temporary.</summary>
    Outage,

    /// <summary>The site did not accept the login.</summary>
    Login,

    /// <summary>It has any other failure.</summary>
    Failed,

    /// <summary>One of its rows lacks a required field.</summary>
    Invalid,

    /// <summary>Its response looks normal, but has less content than the earlier output has for it.</summary>
    Changed,

    /// <summary>
    /// Its response looks normal, but similar pages show that it is a block, login or waiting page in place of the content.
    /// </summary>
    Wall,
}
