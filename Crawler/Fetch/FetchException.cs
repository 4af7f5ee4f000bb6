namespace Wetware.Crawler.Fetch;

/// <summary>Carries a problem from the fetcher's callbacks through the HTTP stack.</summary>
internal sealed class FetchException(FetchProblem problem) : IOException(problem.ToString())
{
    public FetchProblem Problem => problem;

    /// <summary>What has caused the problem, if more is known than its kind.</summary>
    public string Cause { get; init; } = "";

    /// <summary>Whether the server closed a reused connection, and so may not have seen the request.</summary>
    public bool IsStale { get; init; }
}
