using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>A request to the API that has passed authentication and the limits on requests. Not safe for concurrent use.</summary>
internal sealed class ApiCall(HttpContext context, Operation operation, ApiAccount account)
{
    private static readonly Parameter<string> s_prefixedKey = Parameter.IdempotencyKey with { Name = "X-Idempotency-Key" };

    private Dictionary<string, PartitionedQueue>? _fresh;
    private bool _hasRecalled;

    // The names of the queues that this request has looked up. The first has its own field, because few requests need a set.
    private string? _queue;
    private HashSet<string>? _otherQueues;

    public HttpContext Context => context;

    public Operation Operation => operation;

    public ApiAccount Account => account;

    public WetwareSession Session => account.Session;

    public PinnedCommands Commands => account.Session.Queues.Commands.Current;

    public required ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>What the request holds for its response.</summary>
    public required HeldMemory Held { get; init; }

    /// <summary>
    /// Canceled at the request's deadline. A client's disconnect does not cancel it, so that a write can still be recorded and a lease
    /// released.
    /// </summary>
    public required CancellationToken Stop { get; init; }

    /// <summary>Canceled when the application begins to stop.</summary>
    public required CancellationToken Draining { get; init; }

    /// <summary>The placement group (shard) of the request's keys and locks; group 1 by default.</summary>
    public GroupId Group => new((ulong)(Get(Parameter.PlacementGroup) ?? 1));

    /// <summary>
    /// The request's idempotency key; null if there is none. The older header <c>X-Idempotency-Key</c> is accepted too, because many
    /// clients send it.
    /// </summary>
    public string? IdempotencyKey => Get(Parameter.IdempotencyKey) ?? Get(s_prefixedKey);

    public T? Get<T>(Parameter<T> parameter) => parameter.In(context.Request);

    /// <summary>Returns the decoded value of a parameter in the path, such as <c>{name}</c>.</summary>
    public string Name(string name = "name") => PathNames.Read(context, operation.Pattern, name);

    public T Json<T>()
    {
        RequestHeaders.RequireUtf8(context.Request, Body.Span);
        return ApiJson.Read<T>(Body.Span);
    }

    /// <summary>Returns a response with messages or values, which have about <c>contentBytes</c>.</summary>
    /// <exception cref="WetwareException">There is no room for it.</exception>
    public Reply Page<T>(T page, long contentBytes) =>
        new(StatusCodes.Status200OK, Reply.JsonType, LargeJson.Serialize(page, contentBytes, Held));

    /// <summary>
    /// Returns a hash that identifies the request. It ignores what can differ between retries: the prefix under which the API is mapped,
    /// the bearer token, and the order of parameters.
    /// </summary>
    public byte[] Hash()
    {
        var request = context.Request;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Add(operation.Id);
        foreach (var name in operation.Names)
        {
            Add(Name(name));
        }

        foreach (var parameter in operation.Parameters.OrderBy(static one => one.Name, StringComparer.Ordinal))
        {
            foreach (var value in parameter.IsHeader ? request.Headers[parameter.Name] : request.Query[parameter.Name])
            {
                Add($"{parameter.Name}={value}");
            }
        }

        Add("");
        hash.AppendData(Body.Span);
        return hash.GetHashAndReset()[..Idempotency.HashBytes];

        void Add(string text) => hash.AppendData(Encoding.UTF8.GetBytes($"{text.Length}:{text}"));
    }

    /// <summary>
    /// Returns a source that is canceled at the request's deadline, when the application begins to stop, or when the client disconnects.
    /// The caller must dispose it.
    /// </summary>
    public CancellationTokenSource BeginWaiting() =>
        CancellationTokenSource.CreateLinkedTokenSource(Stop, Draining, context.RequestAborted);

    /// <exception cref="WetwareException">The account has no rights at all for this service.</exception>
    public void Require(string service)
    {
        if (!account.Rights.Includes(service))
        {
            throw account.Rights.Denied(service);
        }
    }

    public async ValueTask<PartitionedQueue> QueueAsync(string name)
    {
        if ((_queue ??= name) != name)
        {
            (_otherQueues ??= []).Add(name);
        }

        if ((_fresh is null ? account.RecallQueue(name) : _fresh.GetValueOrDefault(name)) is { } known)
        {
            _hasRecalled = true;
            return known;
        }

        var queue = await account.FindQueueAsync(name, Stop);
        _fresh?.Add(name, queue);
        return queue;
    }

    /// <summary>Finds the Raft groups that this request needs and that the node knows to have lost their quorum.</summary>
    public async Task<IEnumerable<GroupId>> FindLostGroupsAsync()
    {
        var lost = account.LostGroups.ToList();
        if (lost.Count == 0)
        {
            return [];
        }

        var named = operation.Pattern.StartsWith("/v1/queues/{name}", StringComparison.Ordinal) ? Name() : _queue;
        HashSet<string?> queues = [named, .. _otherQueues ?? []];
        HashSet<GroupId> needed = operation.Parameters.Contains(Parameter.PlacementGroup) ? [Group] : [];
        if (named is not null)
        {
            needed.UnionWith(
                from home in await account.ListHomesAsync()
                where queues.Contains(home.Name) || queues.Contains(PartitionNames.QueueOf(home.Name))
                select home.Id.Group
            );
        }

        return lost.Where(needed.Contains);
    }

    public async Task<Reply> RunAsync()
    {
        try
        {
            return await operation.Serve(this);
        }
        catch (WetwareException failure) when (_hasRecalled && failure.Reason is FailureReason.NotFound or FailureReason.Invalid)
        {
            // The request used a cached queue, and had no effect. The name may belong to a new queue, or the queue may have new options, so
            // retry without the cache.
            _fresh = [];
            return await operation.Serve(this);
        }
    }
}
