using System.Diagnostics.CodeAnalysis;
using Wetware.Client.Serialization;

namespace Wetware.Client;

/// <summary>
/// Type checks for a request that declares its reply type with <see cref="IReturns{TResult}"/>, and for its reply.
/// </summary>
internal static class DeclaredReplies
{
    /// <summary>Returns what breaks the rule for types in the replies that a machine's commands or queries declare.</summary>
    /// <param name="json">The application's settings.</param>
    /// <param name="request">The type of the commands or queries.</param>
    /// <param name="reply">The machine's general reply type.</param>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A caller that uses the interface keeps it.")]
    public static IEnumerable<string> Check(PayloadJson json, Type request, Type reply)
    {
        var (requests, replies) = (json.Whole!.Shapes.Of(request), json.Whole.Shapes.Of(reply));
        var kinds = requests.Subclasses.Listed.Select(one => requests.Of(one.DerivedType)).Prepend(requests);
        foreach (var kind in kinds.Where(static one => !one.Type.IsAbstract))
        {
            var declared = Array
                .Find(kind.Type.GetInterfaces(), static one => Declarations.Is(one, typeof(IReturns<>)))
                ?.GenericTypeArguments[0];
            if (replies.Kind == ShapeKind.Any)
            {
                var findings = declared is null
                    ?
                    [
                        $"the reply to {kind.Spelling} would come back as a JsonElement; implement IReturns<T>, or declare the real type of the replies",
                    ]
                    : json.Check(declared);
                foreach (var finding in findings)
                {
                    yield return finding;
                }
            }
            else if (
                replies.IsApplicationObject
                && declared is { IsAbstract: false }
                && declared != replies.Type
                && declared.IsSubclassOf(replies.Type)
                && !Array.Exists(replies.Subclasses.Listed, one => one.DerivedType == declared)
            )
            {
                yield return Loss.OfSubclass(declared, replies).In($"the reply to {kind.Spelling}").ToString();
            }
        }
    }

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
