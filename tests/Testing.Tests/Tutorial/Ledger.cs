using System.Collections.Immutable;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Linearizability;

namespace Wetware.Testing.Tests.Tutorial;

/// <summary>A transfer returns its receipt number, or 0 without the funds. A call without an amount reads the first account.</summary>
internal sealed record Call(int From, int To = 0, int Amount = 0)
{
    public override string ToString() => Amount == 0 ? $"balance of {From}" : $"transfer {Amount} from {From} to {To}";
}

internal sealed record Books(ImmutableArray<int> Balances, int Receipts)
{
    public Books Add(int account, int amount) => this with { Balances = Balances.SetItem(account, Balances[account] + amount) };
}

internal static class Ledger
{
    public static readonly Model<Books, Call, int> Spec = Model.Create<Books, Call, int>(new([10, 10, 10], 0), Step) with
    {
        IsReadOnly = call => call.Amount == 0,
    };

    public static readonly Arbitrary<Call> Calls = (
        from source in Gen.Choose(0, 2)
        from target in Gen.Choose(0, 2)
        from amount in Gen.Elements(0, 0, 1, 4, 7)
        select new Call(source, target, amount)
    ).ToArbitrary();

    private static (Books, int) Step(Books books, Call call) =>
        call.Amount == 0 ? (books, books.Balances[call.From])
        : call.Amount > books.Balances[call.From] ? (books, 0)
        : (books.Add(call.From, -call.Amount).Add(call.To, call.Amount) with { Receipts = books.Receipts + 1 }, books.Receipts + 1);
}
