"""Prints the order of a set, which follows the addresses of its objects, and a sum that follows libm."""
import math


class Member:
    def __init__(self, number):
        self.number = number


print("order", *(member.number for member in {Member(number) for number in range(200)}))
print("sum", math.fsum(math.sin(number * 0.37) + math.log(number) for number in range(1, 2000)).hex())
