using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Requests;
using Wetware.Core;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>
/// Classifies requests by how long they can last. Each class has its own concurrency limit, so that waiting consumers cannot keep
/// publishers out.
/// </summary>
internal enum OperationTime
{
    Brief,
    Waiting,
    Streaming,
}

/// <summary>A route of the API. The ASP.NET Core endpoints, the checks of requests and the OpenAPI document are all made from it.</summary>
/// <param name="Id">Its name in generated clients.</param>
/// <param name="Method">The HTTP method.</param>
/// <param name="Pattern">The path.</param>
/// <param name="Summary">What it does.</param>
/// <param name="Serve">Answers a request. It is run again if it fails without an effect because a cached queue is out of date.</param>
internal sealed record Operation(string Id, string Method, string Pattern, string Summary, Func<ApiCall, Task<Reply>> Serve)
{
    /// <summary>The parameters in its path.</summary>
    public IReadOnlyList<string> Names { get; } =
    [.. Pattern.Split('/').Where(static part => part.StartsWith('{')).Select(static part => part.Trim('{', '*', '}'))];

    /// <summary>Its headers and query parameters. Other query parameters are refused.</summary>
    public IReadOnlyList<Parameter> Parameters { get; init; } = [];

    /// <summary>The type of the JSON body; <see cref="Stream"/> for raw bytes; null for none.</summary>
    public Type? Takes { get; init; }

    /// <summary>The maximum size of the request body in bytes. A larger body is refused.</summary>
    public ExceededLimit BodyLimit { get; init; } = ExceededLimit.Of(HttpLimits.JsonBytesMax);

    /// <summary>The type of the JSON response, or of the data of its events; <c>Stream</c> for raw bytes; null for none.</summary>
    public Type? Returns { get; init; }

    /// <summary>The statuses of a success.</summary>
    public IReadOnlyList<int> Statuses { get; init; } = [StatusCodes.Status200OK];

    public OperationTime Time { get; init; }

    /// <summary>Whether it reads pages of stored messages, each of which can be as large as the largest message.</summary>
    public bool ReadsMessages { get; init; }

    public bool IsRead { get; init; } = Method == HttpMethods.Get;
}
