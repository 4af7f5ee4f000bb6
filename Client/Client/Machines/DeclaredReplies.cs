namespace Wetware.Client;

/// <summary>
/// Run-time type checks for a request that declares its reply type with <see cref="IReturns{TResult}"/>, and for its reply.
/// </summary>
internal static class DeclaredReplies
{
    public static TRequest Request<TRequest>(object request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return request is TRequest known
            ? known
            : throw new ArgumentException($"{request.GetType().Name} is not a {typeof(TRequest).Name}", nameof(request));
    }

    public static TResult Cast<TReply, TResult>(TReply reply) =>
        reply switch
        {
            TResult declared => declared,
            null when default(TResult) is null => default!,
            _ => throw new FormatException(
                $"the machine has replied with {reply?.GetType().Name ?? "null"}, but the request declares {typeof(TResult).Name}"
            ),
        };
}
