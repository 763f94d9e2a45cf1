# Values that the provider validates, or that the module looks at.

mock_data "aws_ec2_instance_type_offerings" {
  defaults = {
    locations = [
      "us-west-2-lax-1a", "us-west-2c", "us-west-2b", "eu-west-1b", "ap-northeast-1c",
      "herea", "therea", "yona", "earlya",
    ]
  }
}
