namespace Wetware.Testing.Tests.Tutorial;

/// <summary>A correct ledger for one thread.</summary>
internal class Bank
{
    protected int[] Balances { get; } = [10, 10, 10];

    protected int Receipts { get; set; }

    public virtual int Execute(Call call)
    {
        var balance = Balances[call.From];
        if (call.Amount == 0 || call.Amount > balance)
        {
            return call.Amount == 0 ? balance : 0;
        }

        Balances[call.From] = balance - call.Amount;
        Balances[call.To] += call.Amount;
        return ++Receipts;
    }
}
