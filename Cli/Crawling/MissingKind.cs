namespace Wetware.Cli.Crawling;

/// <summary>
/// Why a URL is in the list of URLs that are missing from a crawl's output. <see cref="Outage"/> and all later members mean that the URL is
/// lost: it counts against the completeness of the output.
/// </summary>
internal enum MissingKind
{
    /// <summary>The URL needs no row in the output, because its page only leads to other pages.</summary>
    Skipped,

    /// <summary>The site has given a final answer such as 404, or a rule of the user excludes the URL.</summary>
    Answered,

    /// <summary>The URL has a row, but all its fields are empty.</summary>
    Empty,

    /// <summary>The page gives less than expected, and the user has accepted that.</summary>
    Warning,

    /// <summary>The request has failed for a reason that is usually temporary.</summary>
    Outage,

    /// <summary>The site did not accept the login.</summary>
    Login,

    /// <summary>The request has failed for any other reason.</summary>
    Failed,

    /// <summary>One of its rows lacks a required field.</summary>
    Invalid,

    /// <summary>Its response looks normal, but has less content than the earlier output has for it.</summary>
    Changed,

    /// <summary>
    /// Its response looks normal, but a comparison with similar pages of the site shows that it is a block, login or waiting page in place
    /// of the content.
    /// </summary>
    Wall,
}
