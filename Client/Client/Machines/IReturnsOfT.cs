namespace Wetware.Client;

/// <summary>Declares the reply type of a machine's command or query, so that its caller needs no cast.</summary>
/// <typeparam name="TResult">
/// The machine's general reply type, or a type that derives from it. The general type can be <see cref="object"/>.
/// </typeparam>
public interface IReturns<TResult> : IReturns
{
    Type IReturns.ReplyType => typeof(TResult);

    string? IReturns.FindMismatch(object? reply) =>
        reply is TResult || (reply is null && default(TResult) is null)
            ? null
            : $"the reply is {reply?.GetType().Name ?? "null"}, and not the declared {typeof(TResult).Name}";
}
