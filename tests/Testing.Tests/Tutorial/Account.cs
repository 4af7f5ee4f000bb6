namespace Wetware.Testing.Tests.Tutorial;

/// <summary>Each change is atomic, but the check before a withdrawal is not part of it.</summary>
internal sealed class Account
{
    private int _balance;

    public void Deposit(int amount) => Interlocked.Add(ref _balance, Math.Max(0, amount));

    public bool Withdraw(int amount)
    {
        if (amount <= 0 || amount > _balance)
        {
            return false;
        }

        Interlocked.Add(ref _balance, -amount);
        return true;
    }
}
